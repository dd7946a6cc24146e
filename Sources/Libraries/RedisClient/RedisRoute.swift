package import Certificates

/// How to locate the Redis master.
package enum RedisRoute: Equatable, Sendable, CustomStringConvertible {
    /// A fixed address, which can be a server or a proxy.
    case address(RedisEndpoint)
    /// The master reported by the sentinels, using the credentials from `server`.
    ///
    /// We never connect to `server`'s own address. It does appear in `endpoints`, so set it to a sentinel's address.
    case sentinel(master: String, sentinels: [RedisEndpoint], server: RedisEndpoint)
    /// The master of one slot in a Redis Cluster.
    ///
    /// There must be at least one seed, and all must have the same credentials.
    case cluster(seeds: [RedisEndpoint])

    /// Whether this is a route to a Redis Cluster, where only the keys of one slot can be used.
    package var isCluster: Bool {
        switch self {
        case .cluster: true
        case .address, .sentinel: false
        }
    }

    /// Whether we follow failovers ourselves, rather than relying on whatever is behind a fixed address.
    package var discoversMaster: Bool {
        switch self {
        case .sentinel, .cluster: true
        case .address: false
        }
    }

    /// The server followed by any sentinels, or the seeds.
    package var endpoints: [RedisEndpoint] {
        switch self {
        case .address(let server): [server]
        case .sentinel(_, let sentinels, let server): [server] + sentinels
        case .cluster(let seeds): seeds
        }
    }

    /// The certificates for the server and for all sentinels, or nil for plain TCP.
    package var tls: TLSClientSettings? {
        switch self {
        case .address(let server), .sentinel(_, _, let server): server.tls
        case .cluster(let seeds): seeds[0].tls
        }
    }

    /// The addresses, without passwords.
    package var description: String {
        switch self {
        case .address(let server):
            return server.address
        case .sentinel(let master, let sentinels, _):
            let addresses = sentinels.map(\.address).joined(separator: ",")
            return "\(master) by \(addresses)"
        case .cluster(let seeds):
            return "Redis Cluster " + seeds.map(\.address).joined(separator: ",")
        }
    }
}
