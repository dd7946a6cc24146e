package import Basics
package import Certificates
import NIOCore

/// The address and credentials for a server or sentinel.
package struct RedisEndpoint: Sendable, Hashable {
    /// A name or an IP address, without brackets.
    package var host: String
    package var port: Int
    /// The ACL user, or nil for `default`.
    package var user: String?
    /// Nil means that no `AUTH` is sent.
    package var password: Secret?
    /// The database index to `SELECT`.
    package var database: Int
    /// Nil means plain TCP.
    package var tls: TLSClientSettings?
    /// Whether we expect a Redis Cluster here, so that a redirection means an outage rather than a wrong URL.
    var isClusterServer = false

    package init(
        host: String,
        port: Int = 6379,
        user: String? = nil,
        password: Secret? = nil,
        database: Int = 0,
        tls: TLSClientSettings? = nil
    ) {
        self.host = host
        self.port = port
        self.user = user
        self.password = password
        self.database = database
        self.tls = tls
    }

    /// `host:port`, with brackets around an IPv6 address.
    package var address: String {
        HostPort(host: host, port: port).description
    }

    /// Whether the host is a name rather than an IP address.
    package var hasHostName: Bool {
        (try? SocketAddress(ipAddress: host, port: 0)) == nil
    }
}
