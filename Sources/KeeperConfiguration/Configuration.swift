package import KeeperCore
package import KeeperHTTP
package import RedisStore

/// All that an operator decides about one node: the cluster it belongs to, itself, WeChat, the apps and the clients.
///
/// A value of this type has passed every check of `ConfigurationReader`. It holds secrets in the clear, wrapped in
/// `Secret` so that none is printed by accident; of client keys it holds digests only.
package struct Configuration: Sendable, Equatable {
    package var storage: Storage
    /// The lease and the times of the `wechat` section.
    package var schedule: Schedule
    package var node: Node
    package var wechat: WeChat
    package var apps: [App]
    package var clients: [Client]
    /// The certificate that callers see, and what theirs are checked against (`node.tls`); nil: they come without TLS.
    package var tls: TLSMaterial?
    /// Where alarms are told; nil: nowhere but in the log, `/health`, `/status` and the metrics.
    package var alarms: Alarms?
    /// Where it is written down who did what; nil: nowhere.
    package var audit: Audit?

    /// Nil for a single node.
    package var cluster: Cluster? { if case .redis(let cluster) = storage { cluster } else { nil } }
    /// The name in alarms and seals; a single node has the default name.
    package var clusterName: String { cluster?.name ?? Self.defaultClusterName }

    /// The keys of every app that has mirrors.
    package var mirrorKeys: [AppID: [MirrorKey]] {
        let mirrored = apps.filter { !$0.mirrors.isEmpty }.map { ($0.id, $0.mirrors) }
        return Dictionary(mirrored, uniquingKeysWith: { first, _ in first })
    }
}

extension Configuration {
    /// Where the node keeps its tokens.
    package enum Storage: Sendable, Equatable {
        case redis(Cluster)
        /// The absolute path of a single node's `node.state`, which may not exist yet.
        case folder(String)
    }

    /// What all nodes of one cluster share.
    package struct Cluster: Sendable, Equatable {
        /// Stands in braces in every Redis key, `wxkeeper:{name}:…`.
        package var name: String
        package var redis: RedisLocation
        /// Authenticates nodes to each other, seals the tokens and keys their fingerprints.
        package var secret: Secret
    }

    /// Enough to find a node's lease.
    package struct Membership: Sendable {
        package var node: NodeName
        package var cluster: String
        package var redis: RedisLocation
    }

    /// What is this node's own.
    package struct Node: Sendable, Equatable {
        /// Stays the same across restarts, and must be unique in the cluster.
        package var id: NodeName
        package var listen: HostPort
        /// How long HTTP goes on after the node was asked to leave.
        package var drain: Duration
        /// The URL at which the other nodes reach this one, without a slash at its end.
        package var advertise: String
        /// The path of a file of certificates that other nodes' ones are checked against; nil: the system's.
        package var peersAuthorities: String?
        /// The load balancers that are believed who asks through them.
        package var trustedProxies: [Network] = []
    }

    /// Where WeChat is.
    package struct WeChat: Sendable, Equatable {
        /// Without a slash at its end.
        package var baseURL: String
        /// Other domains of the same WeChat, tried in this order where `baseURL` cannot be reached.
        package var fallbackURLs: [String]
        /// Where WeCom is; without a slash at its end.
        package var wecomURL: String
    }

    /// Where people are told what is wrong.
    package struct Alarms: Sendable, Equatable {
        /// The whole URL, since robots know their callers by it.
        package var webhook: Secret
        package var format: Format

        package typealias Format = Webhook.Format
    }

    /// Where it is written down who did what.
    package struct Audit: Sendable, Equatable {
        /// The path from the root of the machine.
        package var file: String
        package var reads: AuditedReads
        /// How large a file may become, in millions of bytes.
        package var megabytes: Int
        /// How many full ones are kept.
        package var keep: Int
    }

    /// One WeChat account whose token is kept.
    package struct App: Sendable, Equatable {
        package var id: AppID
        /// For people: logs and the status page.
        package var name: String
        package var secret: Secret
        package var api: API
        /// The corporation whose application it is; nil unless it is one of WeCom.
        package var corporation: String?
        /// The tickets kept besides the token, each once.
        package var tickets: [TicketType] = []
        /// Whether the AppSecret opens the drop-in paths, besides the clients' keys.
        package var takesSecretAsKey = false
        /// The keys in Redis under which the token stands besides; no other app has one of them.
        package var mirrors: [MirrorKey] = []
        /// The hosts whose pages `/jssdk/config` signs; empty: any.
        package var jsDomains: [String] = []
    }

    /// What an app is at WeChat.
    package enum Kind: String, Sendable, CaseIterable {
        case officialAccount = "official-account"
        case miniProgram = "mini-program"
        case wecom
    }

    /// What opens the drop-in paths for an app besides the clients' keys.
    package enum DropIn: String, Sendable, CaseIterable {
        case appsecret
    }

    /// The endpoint of WeChat that issues an app's token.
    package enum API: String, Sendable, CaseIterable {
        case stable, classic
    }

    /// One business server that may ask, known by the digests of its keys, or by its certificate.
    package struct Client: Sendable, Equatable {
        package var id: String
        package var keys: [ClientKey]
        /// What an authority of `node.tls.client-ca` names it; nil: it needs a key.
        package var certificate: CertificateName?
        package var apps: AppGrant
        package var scopes: Set<Scope>
        /// Where it may come from; empty: anywhere.
        package var networks: [Network] = []
        /// How often it may ask.
        package var limits = ClientLimits()
    }

    /// The apps a client may ask for.
    package enum AppGrant: Sendable, Equatable {
        case all
        case only([AppID])
    }

    /// What a client may do.
    package typealias Scope = KeeperHTTP.Client.Scope
}

/// What each key is when it is left out.
extension Configuration {
    static let defaultClusterName = "default"
    static let defaultAuditSize = 100
    static let defaultAuditKeep = 10
    static let defaultListen = HostPort(host: "127.0.0.1", port: 2130)
    static let defaultDrain = Duration.seconds(6)
    /// Most `wechat.fallback-urls`; WeChat has four domains besides the usual one.
    static let mostFallbacks = 4
    static let defaultBaseURL = "https://api.weixin.qq.com"
    static let defaultWeComURL = "https://qyapi.weixin.qq.com"
    static let defaultScopes: Set<Scope> = [.read, .refresh]
}

/// How much of anything a configuration may hold.
package enum ConfigurationLimit {
    static let fileBytes = 16 << 20
    package static let secretFileBytes = 4096
    /// The system's own file of authorities has a quarter of this.
    static let certificateFileBytes = 1 << 20
    static let secretCharacters = 512
    static let nameCharacters = 64
    static let urlCharacters = 1024
    static let apps = 20_000
    static let clients = 10_000
    static let jsDomains = 100
    /// The sentinels in one URL.
    static let redisHosts = 16
    /// The old one and the new one.
    static let keysOfAClient = 2
    static let networks = 100
    /// Of what a client's `limits` name.
    static let requestsPerSecond = 1_000_000
    static let mirrors = 16
    static let mirrorKeyBytes = 256
    static let nestingDepth = 12
    /// A shorter one can be guessed: who has seen a message between two nodes can try a cluster's secret on it at home,
    /// billions of times a second.
    ///
    /// Sixteen random letters and digits are 95 bits.
    static let leastSecretCharacters = 16
}
