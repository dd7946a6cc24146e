package import Basics
package import Certificates
import FoundationEssentials
package import KeeperCore
package import KeeperMessages
package import RedisClient

/// Everything that an operator decides about one node; `docs/keys.md` describes each key.
///
/// Each section reads itself from a `Value`, and asking for a key is what makes it a known key. A wrong value is
/// recorded and reads as nil, so that one pass finds every mistake; a configuration with mistakes is never returned.
package struct Configuration: Sendable {
    /// Nil for a single node without Redis.
    package var cluster: ClusterSettings?
    package var node: NodeSettings
    package var wechat: WeChatSettings
    /// The lease and the times of the `wechat` section.
    package var schedule: Schedule
    package var apps: [App]
    /// May be empty; a single node then makes a key of its own.
    package var clients: [Client]
    /// Nil if alarms only go to the log and the status page.
    package var alarms: AlarmSettings?
    /// What is allowed, but probably not intended.
    package var warnings: [Problem] = []

    /// The name in alarms and seals, which a single node has too.
    package var clusterName: String { cluster?.name ?? ClusterSettings.defaultName }

    /// The absolute paths of the files in `node.tls`, `node.peers-ca` and `cluster.redis-tls`.
    ///
    /// Symbolic links are not resolved, because Kubernetes and certbot renew a certificate by swapping a link.
    package var certificateFiles: [String] {
        let server = node.tls?.files
        let redis = cluster?.redis.tls?.identity?.files
        let paths = [server?.certificate, server?.key, node.peersCA, redis?.certificate, redis?.key, cluster?.redisCA]
        let workingFolder = FileManager.default.currentDirectoryPath
        return paths.compactMap(\.self).map { $0.hasPrefix("/") ? $0 : "\(workingFolder)/\($0)" }
    }

    /// Reads a file and the variables that override it, or the variables alone.
    /// - Parameter user: who will run the node, if root reads on its behalf; what that user cannot open is a mistake.
    package init(file: String?, environment: [String: String], for user: SystemUser? = nil) throws(ConfigurationError) {
        let reader = try Reader(file: file, environment: environment)
        reader.serviceUser = user
        if let file, let denial = reader.denial(ofReading: file) {
            reader.problems.append(Problem(source: file, denial))
        }
        try self.init(reader)
    }

    /// Reads YAML text, in which relative paths start at `folder`.
    package init(yaml: String, environment: [String: String] = [:], folder: String = ".") throws(ConfigurationError) {
        try self.init(Reader(Array(yaml.utf8), file: "wxkeeper.yaml", folder: folder, environment: environment))
    }

    init(_ reader: Reader) throws(ConfigurationError) {
        let root = try reader.parse()
        cluster = ClusterSettings(root["cluster"])
        node = NodeSettings(root["node"], in: cluster)
        wechat = WeChatSettings(root["wechat"])
        schedule = Schedule(lease: root["cluster"]["lease"], wechat: root["wechat"])
        apps = App.list(root["apps"], hasRedis: cluster != nil)
        clients = Client.list(root["clients"], apps: Set(apps.map(\.id)))
        alarms = AlarmSettings(root["alarms"])
        root.rejectUnknownKeys()
        try reader.finish()
        warnings = reader.warnings + reader.unknownVariables
    }

    /// Reads only what it takes to find this node's lease; nil for a single node.
    ///
    /// Other sections may be wrong, and no secret file is opened for them. The cluster's `secret` is left empty.
    package static func membership(
        file: String?,
        environment: [String: String]
    ) throws(ConfigurationError) -> (node: NodeName, cluster: ClusterSettings)? {
        let reader = try Reader(file: file, environment: environment)
        let root = try reader.parse(only: ["cluster", "node"])
        let membership = ClusterSettings(root["cluster"], needsSecret: false).map {
            (NodeSettings.id(in: root["node"]), $0)
        }
        try reader.finish()
        return membership
    }

    /// The sections in which `next` differs by more than a reload can apply.
    package func sectionsNeedingRestart(for next: Configuration) -> [String] {
        var renewed = node
        if node.tls != nil { renewed.tls = next.node.tls ?? node.tls }
        let times = { (schedule: Schedule) in [schedule.callTimeout, schedule.overlap, schedule.watch] }
        var sections: [String] = []
        if cluster?.identity != next.cluster?.identity || schedule.ttl != next.schedule.ttl { sections += ["cluster"] }
        if renewed != next.node { sections += ["node"] }
        if wechat != next.wechat || times(schedule) != times(next.schedule) { sections += ["wechat"] }
        if alarms != next.alarms { sections += ["alarms"] }
        return sections
    }
}

/// What all nodes of a cluster share.
package struct ClusterSettings: Sendable {
    static let defaultName = "default"

    /// Redis keys begin with `wxkeeper:{name}:`.
    package var name: String
    package var redis: RedisRoute
    /// The path of the authorities for Redis's certificate; nil means the system's.
    var redisCA: String?
    /// Authenticates nodes to each other and seals the tokens in Redis.
    package var secret: Secret

    init?(_ section: Value, needsSecret: Bool = true) {
        let url = section["redis", or: "WXKEEPER_REDIS"]
        let secret = section["secret", or: "WXKEEPER_CLUSTER_SECRET"]
        // An empty `cluster:` is a mistake, not a single node: single nodes would replace each other's tokens.
        guard section.yaml != nil || url.isGiven || secret.isGiven else { return nil }
        name = section["name"].name() ?? Self.defaultName
        redis =
            RedisRoute(url: url.required, tls: section["redis-tls"], sentinel: section["sentinel"])
            ?? .address(RedisEndpoint(host: "localhost"))
        redisCA = section["redis-tls"]["ca"].certificateFile()?.path
        self.secret = (needsSecret ? secret.required.secret() : nil) ?? Secret("")
    }

    /// Everything but the certificates, which a reload renews.
    fileprivate var identity: [AnyHashable] {
        let logins = redis.endpoints.flatMap { [$0.user, $0.password, $0.database] as [AnyHashable] }
        return [name, secret, redis.description, redis.tls == nil, logins]
    }
}

/// What is this node's own.
package struct NodeSettings: Sendable, Equatable {
    /// Unique in the cluster, and the same after a restart.
    package var id: NodeName
    package var listen: HostPort
    /// The URL at which the other nodes reach this one, without a trailing slash.
    package var advertise: String
    /// How long HTTP goes on after SIGTERM.
    package var drain: Duration
    package var tls: TLSIdentity?
    /// The path of the authorities for other nodes' certificates; nil means the system's.
    package var peersCA: String?
    /// The load balancers whose `X-Forwarded-For` is trusted.
    package var trustedProxies: [Network]
    /// The folder of a single node, which may not exist yet.
    package var state: String

    init(_ section: Value, in cluster: ClusterSettings?) {
        let address = section["listen", or: "WXKEEPER_LISTEN"]
        let authorities = section["peers-ca"].certificateFile()
        id = Self.id(in: section)
        listen =
            address.read(("host:port, such as 0.0.0.0:2130", "主机:端口，例如 0.0.0.0:2130")) { HostPort($0) }
            ?? HostPort(host: "127.0.0.1", port: 2130)
        advertise = Self.advertise(in: section, listen: listen, cluster: cluster)
        drain = section["drain"].duration(in: .zero ... .seconds(300)) ?? (cluster == nil ? .zero : .seconds(6))
        tls = section["tls"].serverTLS(privateAuthorities: authorities?.certificates ?? [])
        peersCA = authorities?.path
        trustedProxies = section["trusted-proxies"].networks()
        state = Self.state(section["state", or: "WXKEEPER_STATE"], isUsed: cluster == nil)
        if section["plaintext", or: "WXKEEPER_PLAINTEXT"].flag() != true, tls == nil, !listen.isLoopback {
            address.warn(
                "keys and tokens cross the network unencrypted; set node.tls, or node.plaintext: true if you trust it",
                "密钥和 token 会以明文传输；请配置 node.tls，内网可信时也可以设置 node.plaintext: true"
            )
        }
    }

    static func id(in section: Value) -> NodeName {
        let id = section["id", or: "WXKEEPER_NODE_ID"]
        return NodeName((Reader.hostName.isName() ? id : id.required).name() ?? Reader.hostName)
    }

    private static func advertise(in section: Value, listen: HostPort, cluster: ClusterSettings?) -> String {
        let scheme = section["tls"].isGiven ? "https" : "http"
        let value = section["advertise", or: "WXKEEPER_ADVERTISE"]
        let allowed = (
            "the URL at which other nodes reach this one, such as \(scheme)://10.0.0.11:2130",
            "其他节点访问本节点用的 URL，例如 \(scheme)://10.0.0.11:2130"
        )
        let given = (cluster != nil && !listen.isConcrete ? value.required : value).baseURL(allowed) {
            $0.address.isConcrete && $0.path.utf8.count <= 1
        }
        let url = given ?? "\(scheme)://\(listen)"
        if !url.hasPrefix("\(scheme):") {
            value.warn(
                "this node listens with \(scheme)://, but the URL does not",
                "本节点监听的是 \(scheme)://，与此 URL 不一致"
            )
        }
        if (try? HTTPURL(url))?.address.isLoopback == true, cluster?.redis.isLocal == false {
            value.warn(
                "nodes on other machines cannot reach \(url); set node.listen and node.advertise",
                "其他机器上的节点访问不到 \(url)；请设置 node.listen 和 node.advertise"
            )
        }
        return url
    }

    /// systemd's `StateDirectory=`, which may list several, or else the XDG state home.
    package static func defaultState(_ environment: [String: String]) -> String {
        func path(_ name: String) -> String? { environment[name].flatMap { $0.hasPrefix("/") ? $0 : nil } }
        if let folders = path("STATE_DIRECTORY") { return String(folders.prefix { $0 != ":" }) }
        return "\(path("XDG_STATE_HOME") ?? "\(path("HOME") ?? ".")/.local/state")/wxkeeper"
    }

    private static func state(_ value: Value, isUsed: Bool) -> String {
        let allowed = ("a folder that this user can write or create", "当前用户可以写入或创建的目录")
        guard let folder = value.read(allowed, value.reader.resolve) else {
            return defaultState(value.reader.environment)
        }
        guard isUsed else { return folder }
        if !SmallFile.canWrite(inFolder: folder) {
            value.reject(allowed: allowed)
        } else if let user = value.reader.serviceUser, user.isDenied(writingIn: folder) {
            value.reject(
                "the node runs as \(user.name), who cannot write there; create the folder and chown it to that user",
                "节点以 \(user.name) 用户运行，该用户无法写入这个目录；请创建目录，并用 chown 把属主改为该用户"
            )
        }
        return folder
    }
}

/// How to reach WeChat; no URL has a trailing slash.
package struct WeChatSettings: Sendable, Equatable {
    package var baseURL: String
    package var wecomURL: String
    /// Tried in this order when `baseURL` is unreachable.
    package var fallbackURLs: [String]
    /// The URL of an HTTP proxy, which may contain a password.
    package var proxy: Secret?
    /// The path of the authorities for WeChat's certificate; nil means the system's.
    package var ca: String?
    /// `call-timeout`: how long WeChat may be silent during a call that we pass on.
    package var gatewayTimeout: Duration

    /// How long a stopping node waits for such calls: until one that has just been sent has had its answer or a 504.
    package var gatewayDrain: Duration { max(gatewayTimeout + .seconds(5), .seconds(30)) }

    init(_ section: Value) {
        baseURL = Self.url(section["base-url", or: "WXKEEPER_WECHAT_BASE_URL"]) ?? "https://api.weixin.qq.com"
        let isSimulator = (try? HTTPURL(baseURL))?.address.isLoopback == true
        wecomURL = Self.url(section["wecom-url"]) ?? (isSimulator ? baseURL : "https://qyapi.weixin.qq.com")
        fallbackURLs = section["fallback-urls"].list(limit: 4).compactMap(Self.url)
        proxy = section["proxy", or: "WXKEEPER_WECHAT_PROXY"].proxyURL()
        ca = section["ca"].certificateFile()?.path
        // Just below the 60 s after which many load balancers give up, so that the caller gets our 504.
        gatewayTimeout = section["call-timeout"].duration(in: .milliseconds(100) ... .seconds(600)) ?? .seconds(55)
    }

    /// Reads the URL of a server that will be sent AppSecrets and tokens.
    static func url(_ value: Value) -> String? {
        let allowed = (
            "https://host[:port], or http:// to a private IP address or this machine",
            "https://主机[:端口]，只有内网 IP 和本机地址可以用 http://"
        )
        guard let text = value.baseURL(allowed, where: { $0.isTLS || $0.address.isPrivate }) else { return nil }
        if let url = try? HTTPURL(text), !url.isTLS, !url.address.isLoopback {
            value.warn(
                "secrets and tokens cross the network to \(url) unencrypted; use https:// if that server offers it",
                "AppSecret 和 token 会以明文发往 \(url)；如果对方支持，请改用 https://"
            )
        }
        return text
    }
}

/// Where alarms are sent.
package struct AlarmSettings: Sendable, Equatable {
    package enum Format: String, Sendable, CaseIterable {
        case json, wecom, dingtalk, feishu
    }

    /// The whole URL is secret, because it contains the robot's key.
    package var webhook: Secret
    package var format: Format
    package var language: Language
    /// Signs the messages to a robot of DingTalk or Feishu.
    package var secret: Secret?

    init?(_ section: Value) {
        guard section.isGiven else { return nil }
        webhook = section["webhook"].required.webhookURL() ?? Secret("")
        format = section["format"].choice(of: Format.allCases) ?? .json
        language = section["language"].choice(of: Language.allCases) ?? .english
        secret = section["secret"].secret(shortest: 1)
        if format != .dingtalk, format != .feishu { section["secret"].forbid(without: "format: dingtalk | feishu") }
    }
}

extension Schedule {
    fileprivate init(lease: Value, wechat: Value) {
        let usual = Schedule()
        let range = Duration.seconds(1) ... .seconds(3600)
        self.init(
            ttl: lease["ttl"].duration(in: Self.allowedTTL) ?? usual.ttl,
            callTimeout: wechat["timeout"].duration(in: Self.allowedCallTimeout) ?? usual.callTimeout,
            overlap: wechat["overlap"].duration(in: range) ?? usual.overlap,
            watch: wechat["watch"].duration(in: range, orZero: true) ?? usual.watch
        )
        // If a leader dies during a call, the next one waits for the lease and for that call, then makes its own.
        let repair = ttl + callWindow + callTimeout
        if overlap < repair {
            wechat["overlap"].warn(
                "\(overlap.text) is shorter than a takeover and a repair (\(repair.text)), so callers may get a dead "
                    + "token; lower cluster.lease.ttl or wechat.timeout",
                "\(overlap.text) 不够完成接管和修复（\(repair.text)），调用方可能拿到失效的 token；请调小 cluster.lease.ttl 或 wechat.timeout"
            )
        }
    }
}
