package import Basics
package import Certificates
import KeeperCore

/// How to find the Redis that takes our writes.
package enum RedisRoute: Sendable, CustomStringConvertible {
    /// One server, or whatever answers behind one address.
    case address(RedisEndpoint)
    /// The master that the sentinels name. `server` says how to log in there; its host and port are ignored.
    case sentinel(master: String, sentinels: [RedisEndpoint], server: RedisEndpoint)

    /// The certificates for the server and for all sentinels; nil means plain TCP.
    package var tls: TLSClientSettings? {
        switch self {
        case .address(let server), .sentinel(_, _, let server): server.tls
        }
    }

    /// The addresses, without passwords.
    package var description: String {
        switch self {
        case .address(let endpoint): endpoint.address
        case .sentinel(let master, let sentinels, _): "\(master) by \(sentinels.map(\.address).joined(separator: ","))"
        }
    }
}

/// The address of a server or sentinel, and how to log in there.
package struct RedisEndpoint: Sendable, Hashable {
    /// A name or an IP address, without brackets.
    package var host: String
    /// The TCP port.
    package var port: Int
    /// The ACL user; nil means `default`.
    package var user: String?
    /// Nil means that no `AUTH` is sent.
    package var password: Secret?
    /// The number for `SELECT`.
    package var database: Int
    /// Nil means plain TCP.
    package var tls: TLSClientSettings?
    /// `host:port`, with brackets for IPv6.
    package var address: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

    /// Describes an endpoint.
    package init(
        host: String,
        port: Int = 6379,
        user: String? = nil,
        password: Secret? = nil,
        database: Int = 0,
        tls: TLSClientSettings? = nil
    ) {
        (self.host, self.port, self.user) = (host, port, user)
        (self.password, self.database, self.tls) = (password, database, tls)
    }
}
