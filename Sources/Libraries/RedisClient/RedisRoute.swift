package import Certificates

/// How to locate the Redis master.
package enum RedisRoute: Equatable, Sendable, CustomStringConvertible {
    /// A fixed address, which can be a server or a proxy.
    case address(RedisEndpoint)
    /// The master reported by the sentinels, using the credentials from `server`.
    ///
    /// We never connect to `server`'s own address. It does appear in `endpoints`, so set it to a sentinel's address.
    case sentinel(master: String, sentinels: [RedisEndpoint], server: RedisEndpoint)

    /// The server, followed by any sentinels.
    package var endpoints: [RedisEndpoint] {
        switch self {
        case .address(let server): [server]
        case .sentinel(_, let sentinels, let server): [server] + sentinels
        }
    }

    /// The certificates for the server and for all sentinels, or nil for plain TCP.
    package var tls: TLSClientSettings? {
        switch self {
        case .address(let server), .sentinel(_, _, let server): server.tls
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
        }
    }
}
