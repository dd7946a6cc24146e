package import WeChatSimulator

/// What a cluster is made of.
package struct ClusterPlan: Sendable {
    package var nodes = 3
    /// `cluster.lease.ttl` and `wechat.timeout`.
    package var ttl = "3s"
    package var timeout = "3s"
    /// `wechat.watch`; nil for the default.
    package var watch: String?
    /// How long WeChat's tokens live, by default as long as the real ones: nothing is due while a cluster is tried.
    package var lifetime = Duration.seconds(7200)
    package var overlap = Duration.seconds(300)
    package var apps = [App("wx-classic", .classic), App("wx-stable", .stable)]
    package var logLevel = "notice"
    /// Whether every node reaches Redis and WeChat, and is reached by the others, through relays of its own.
    package var isRelayed = false
    /// Whether a node that was killed is treated as under systemd: `wxkeeper release`, then a restart.
    package var isSupervised = false
    /// How many threads of a node serve callers: `serve --event-loops`; nil: as many as it takes by itself.
    package var eventLoops: Int?
    /// Whether callers, the load balancer and the nodes among themselves come by TLS.
    package var hasTLS = false
    /// Whether this machine's user may look into the nodes: `serve --inspectable`.
    package var isInspectable = false
    /// Whether Redis still knows everything when it is started again after a kill.
    package var redisRemembers = false
    /// What Redis wants to be told before it answers, together with another database than the first; nil: nothing.
    package var redisPassword: String?
    /// How long a way to Redis and back takes from the start on; needs relays.
    package var redisDistance = Duration.zero
    /// What stands in the environment of Redis, and of nodes by their name, such as a library to be loaded first.
    package var redisEnvironment: [String: String] = [:]
    package var nodeEnvironments: [String: [String: String]] = [:]
    /// The path of what nodes run, by their name, if not of what everybody else does.
    ///
    /// Where nodes differ, the first of them leads first.
    package var nodePrograms: [String: String] = [:]
    /// `alarms.webhook`; nil: alarms are posted nowhere.
    package var webhook: String?
    /// Whether each node writes down who did what, in `NODE.audit` beside its configuration.
    package var isAudited = false
    /// How many callers `underLoad` has; each reads ten times a second.
    package var readers = 20
    package var balancer = Balancer.haproxy
    /// Where nodes, by their name, and the servers of Redis run, if not beside everybody else.
    ///
    /// Of the load balancers HAProxy alone finds them there, and relays do not.
    package var places: [String: Place] = [:]
    package var redisPlaces: [Place] = []
    /// Whether Redis is a `SentinelRedis`, which has no password and is reached without relays.
    package var hasSentinels = false
    /// More arguments for `redis-server`.
    package var redisOptions: [String] = []

    package init(
        lifetime: Duration = .seconds(7200), overlap: Duration = .seconds(300),
        apps: [App] = [App("wx-classic", .classic), App("wx-stable", .stable)]
    ) {
        self.lifetime = lifetime
        self.overlap = overlap
        self.apps = apps
    }

    /// The longest time from the loss of a leader's machine to the next leader: the default `ttl` plus 0.5 s.
    package static let takeoverBound = Duration.milliseconds(3_500)

    /// The longest time until a leader that cannot reach WeChat gives way: three checks of a reported token, each
    /// after a pause of 2 s and with a timeout of 3 s, plus 1 s.
    package static let reachabilityBound = Duration.seconds(16)

    /// The names of the nodes.
    package var names: [String] {
        (0..<nodes).map { String(UnicodeScalar(UInt8(ascii: "a") + UInt8($0))) }
    }

    /// The apps whose token a caller can have.
    package var servedApps: [App] { apps.filter { $0.hasTrueSecret && $0.isRead } }

    /// What stands in front of the nodes.
    package enum Balancer: String, Sendable {
        case haproxy, nginx
    }

    /// An app, at WeChat and in the configuration.
    package struct App: Sendable {
        package let id: String
        package let line: SimulatedWeChat.Line
        package var tokenLength = 136
        /// Whether the configuration has the secret that WeChat has.
        package var hasTrueSecret = true
        /// Whether the load reads its token.
        package var isRead = true
        /// `publish`: where else in Redis its token stands.
        package var publish: [String] = []
        /// The tickets kept besides its token, as the configuration names them.
        package var tickets: [String] = []
        /// The corporation whose application it is, on the line of WeCom.
        package var corporation: String? { line == .weCom ? "ww-corporation" : nil }
        package let secret = FreshSecret.draw("appsecret")

        package init(
            _ id: String, _ line: SimulatedWeChat.Line, tokenLength: Int = 136, hasTrueSecret: Bool = true,
            isRead: Bool = true, tickets: [String] = []
        ) {
            self.id = id
            self.line = line
            self.tokenLength = tokenLength
            self.hasTrueSecret = hasTrueSecret
            self.isRead = isRead
            self.tickets = tickets
        }

        /// As WeChat knows it.
        package var simulated: SimulatedApp {
            get throws {
                try SimulatedApp(
                    appID: id, secret: hasTrueSecret ? secret : FreshSecret.draw("other"), corporation: corporation,
                    tokenLength: tokenLength)
            }
        }

        package var endpoint: SimulatedWeChat.Endpoint {
            switch line {
            case .classic: .token
            case .stable: .stableToken
            case .weCom: .weComToken
            }
        }
    }
}

extension ClusterPlan {
    /// The configuration of one node; every secret is in a file beside it.
    ///
    /// - Parameters:
    ///   - peers: The port at which the others reach the node, if that is not its own.
    ///   - url: Where Redis is, if not at the port `redis`.
    package func configuration(
        node: String, port: Int, peers: Int? = nil, redis: Int, at url: String? = nil, wechat: String,
        certificate: Certificate? = nil
    ) -> String {
        var configuration = NodeConfiguration(
            cluster: (name: Self.clusterName, secretFile: "cluster.secret"), node: (name: node, port: port),
            redisPort: redis, wechat: wechat, overlap: overlap,
            apps: apps.map { app in
                .init(
                    id: app.id, line: app.line, secretFile: "\(app.id).secret", publish: app.publish,
                    tickets: app.tickets, corporation: app.corporation)
            },
            clients: [
                .init(id: "shop", keyFile: "shop.secret", scopes: ["read", "refresh"]),
                .init(id: "operator", keyFile: "operator.secret", scopes: ["read", "refresh", "observe", "operate"]),
            ])
        configuration.ttl = ttl
        configuration.timeout = timeout
        configuration.watch = watch
        configuration.webhook = webhook
        configuration.auditFile = isAudited ? "\(node).audit" : nil
        configuration.peersPort = peers
        configuration.host = places[node]?.host ?? Place.loopback
        configuration.redisPassword = redisPassword
        configuration.certificate = certificate
        configuration.redisHost = redisPlaces.first?.host ?? Place.loopback
        configuration.redisURL = url
        return configuration.text
    }

    /// Stands in every key of Redis.
    package static let clusterName = "drill"

    /// The full name of one of the cluster's keys in Redis, such as `lease`.
    package static func key(_ name: String) -> String { "wxkeeper:{\(clusterName)}:\(name)" }
}
