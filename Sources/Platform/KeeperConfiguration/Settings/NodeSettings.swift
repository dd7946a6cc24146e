package import Basics
package import Certificates
package import KeeperCore

/// The `node` section, which holds the settings that differ between nodes.
package struct NodeSettings: Sendable, Equatable {
    /// The default listen address, which is also where the commands look for a node by default.
    package static let defaultListen = HostPort(host: "127.0.0.1", port: 2130)

    /// The node's name, which must be unique in the cluster and stable across restarts.
    package var id: NodeName
    package var listen: HostPort
    /// The URL at which the other nodes reach this one, without a path.
    package var advertise: HTTPURL
    /// How long the node keeps serving after SIGTERM, so that the load balancer has time to notice.
    package var drain: Duration
    /// The identity for `listen`, or nil for plain HTTP.
    package var tls: TLSIdentity?
    /// A second address, which serves only WeChat's callbacks and `/livez`.
    package var publicAddress: HostPort?
    /// The identity for `publicAddress`, or nil for plain HTTP.
    package var publicTLS: TLSIdentity?
    /// The path of the CA file for verifying other nodes, or nil for the system's trust store.
    package var peersCA: String?
    /// The load balancers whose `X-Forwarded-For` is trusted.
    package var trustedProxies: [Network]
    /// The networks that a subscriber URL must point to if it is set through the API.
    package var subscriberNetworks: SubscriberNetworks
    /// The size limit for queued events and deduplication records, in bytes.
    package var inboxSize: Int
    /// The directory for the node's copy of the registry, and for a single node's tokens.
    ///
    /// It may not exist yet, and must not be shared between nodes.
    package var state: String

    /// Returns the default `state` directory: systemd's `StateDirectory=`, or else a directory in the XDG state home.
    package static func defaultState(_ environment: [String: String]) -> String {
        // The XDG specification says to ignore a relative path.
        let absolutePaths = environment.filter { $0.value.hasPrefix("/") }

        if let directories = absolutePaths["STATE_DIRECTORY"] {
            // systemd separates several directories with colons.
            return String(directories.prefix { $0 != ":" })
        }
        if let stateHome = absolutePaths["XDG_STATE_HOME"] {
            return "\(stateHome)/wxkeeper"
        }
        let home = absolutePaths["HOME"] ?? "."
        return "\(home)/.local/state/wxkeeper"
    }
}
