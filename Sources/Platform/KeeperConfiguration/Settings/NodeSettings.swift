package import Basics
package import Certificates
package import KeeperCore

/// The section `node`: what differs from one node to the next.
package struct NodeSettings: Sendable, Equatable {
    /// Where a node listens, and so where the commands look for it, unless they are told otherwise.
    package static let defaultListen = HostPort(host: "127.0.0.1", port: 2130)

    /// Unique in the cluster, and the same after a restart.
    package var id: NodeName
    package var listen: HostPort
    /// The URL at which the other nodes reach this one, without a path.
    package var advertise: HTTPURL
    /// How long the node goes on serving after SIGTERM, so that the load balancer notices.
    package var drain: Duration
    /// Nil means plain HTTP.
    package var tls: TLSIdentity?
    /// A second address, which serves only WeChat's callbacks and `/livez`.
    package var publicAddress: HostPort?
    /// Nil means plain HTTP there.
    package var publicTLS: TLSIdentity?
    /// The path of the authorities for other nodes' certificates; nil means the system's.
    package var peersCA: String?
    /// The load balancers whose `X-Forwarded-For` is trusted.
    package var trustedProxies: [Network]
    /// Where the URL of a subscriber must lead if it is sent to the API.
    package var subscriberNetworks: [Network]
    /// How many bytes the waiting events and the marks for duplicates may take.
    package var inboxSize: Int
    /// The folder for the node's copy of the registry, and for a single node's tokens.
    ///
    /// It may not exist yet, and no two nodes may share it.
    package var state: String

    /// The folder for `state` if none is configured: systemd's `StateDirectory=`, or else one in the XDG state home.
    package static func defaultState(_ environment: [String: String]) -> String {
        // The XDG specification says to ignore a relative path.
        let absolutePaths = environment.filter { $0.value.hasPrefix("/") }

        if let folders = absolutePaths["STATE_DIRECTORY"] {
            // systemd separates several folders with colons.
            return String(folders.prefix { $0 != ":" })
        }
        if let stateHome = absolutePaths["XDG_STATE_HOME"] {
            return "\(stateHome)/wxkeeper"
        }
        let home = absolutePaths["HOME"] ?? "."
        return "\(home)/.local/state/wxkeeper"
    }
}
