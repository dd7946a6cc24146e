internal import KeeperCore
internal import KeeperHTTP

/// Understands a configuration: the text of a file, or nothing but variables.
///
/// A pure function of its arguments: everything it wants of the world comes through `Surroundings`. It finds every
/// mistake in one reading, and hands out a configuration only if there is none.
package struct ConfigurationReader {
    /// The world as a configuration sees it.
    struct Surroundings {
        /// The value of a variable, nil if it is not set.
        var environment: (String) -> String?
        /// The text of a file that holds a secret.
        ///
        /// A relative path is relative to the configuration file.
        var readSecretFile: (String) throws(SecretFileFailure) -> String
        /// A file of certificates or of their key, by a path as `readSecretFile` takes it.
        var readCertificateFile: (String) throws(SecretFileFailure) -> TLSReader.File
        /// The path from the root of a file that can be written; relative paths are as for `readSecretFile`.
        var findPlace: (String) throws(SecretFileFailure) -> String = { $0 }
        /// The same for a folder, which this user must be able to write or create.
        var findFolder: (String) throws(SecretFileFailure) -> String = { $0 }
        /// Whether every user of this machine may read such a file.
        var isOpenToAll: (String) -> Bool = { _ in false }
        /// The name of this machine, which is the default of `node.id`.
        var hostName: () -> String
        /// The names of all variables that are set.
        var variableNames: [String] = []
    }

    /// A text and the name it goes by in errors.
    struct File {
        var name: String
        var text: String
        /// Whether every user of this machine may read it.
        var isOpenToAll = false
    }

    /// A configuration without a mistake, and what its operator should know nevertheless.
    package struct Outcome: Sendable, Equatable {
        package var configuration: Configuration
        package var warnings: [ConfigurationWarning]
    }

    private let surroundings: Surroundings
    private let variables: AskedVariables
    private let log = ProblemLog()
    private let secrets: SecretReader

    private init(surroundings: Surroundings) {
        self.surroundings = surroundings
        let variables = AskedVariables(surroundings.environment)
        self.variables = variables
        secrets = SecretReader(
            environment: variables.value,
            readFile: surroundings.readSecretFile,
            isOpenToAll: surroundings.isOpenToAll,
            log: log
        )
    }

    /// Reads `file`, with the variables laid over it; without a file, the variables alone.
    static func read(
        _ file: File?,
        in surroundings: Surroundings
    ) -> Result<Outcome, ConfigurationProblems> {
        ConfigurationReader(surroundings: surroundings).read(file)
    }

    /// Reads which node of which cluster this is, whatever else is wrong; nil for a single node.
    static func membership(
        _ file: File?, in surroundings: Surroundings
    ) throws(ConfigurationProblems) -> Configuration.Membership? {
        let reader = ConfigurationReader(surroundings: surroundings)
        guard var root = reader.root(of: file) else { throw reader.failure }
        // Their secrets may be in thousands of files.
        for key in ["apps", "clients"] { root.set([key], to: ConfigurationValue(content: .nothing, place: root.place)) }
        let configuration = reader.configuration(from: root)
        let needed = ["node.id", "cluster.name", "cluster.redis", "cluster.sentinel"]
        let problems = reader.log.inOrder.filter { problem in
            needed.contains { problem.keyPath.hasPrefix($0) || $0.hasPrefix(problem.keyPath) }
        }
        guard problems.isEmpty else { throw ConfigurationProblems(problems: problems) }
        return configuration.cluster.map { .init(node: configuration.node.id, cluster: $0.name, redis: $0.redis) }
    }

    /// The file with the variables laid over it; nil if it is not YAML.
    private func root(of file: File?) -> ConfigurationValue? {
        var root = ConfigurationValue(content: .nothing, place: .environment)
        if let file {
            let document = YAMLDocument(file: file.name, environment: variables.value, log: log)
            guard let value = document.read(InvisibleMarks.withoutByteOrderMark(file.text)) else { return nil }
            root = value
        }
        EnvironmentOverlay(environment: surroundings.environment, hasFile: file != nil, log: log).lay(over: &root)
        return root
    }

    private func read(_ file: File?) -> Result<Outcome, ConfigurationProblems> {
        guard let root = root(of: file) else { return .failure(failure) }
        let configuration = configuration(from: root)
        UnknownVariables.warn(of: surroundings.variableNames, asked: variables.names, in: log)
        guard log.isEmpty else { return .failure(failure) }
        warnOfLoopback(in: configuration)
        if let file, file.isOpenToAll, root.holdsSecret {
            log.warn(file.name, "it holds a secret, and \(SecretReader.open)")
        }
        return .success(Outcome(configuration: configuration, warnings: log.warnings))
    }

    /// A node that others look for on their own machines is read, but no report of a dead token reaches it.
    private func warnOfLoopback(in configuration: Configuration) {
        let advertise = configuration.node.advertise
        guard let parts = URLParts(advertise, defaultPorts: Self.defaultPorts), parts.authority.isLoopback,
            let cluster = configuration.cluster, !cluster.redis.addresses.allSatisfy(\.isLoopback)
        else { return }
        log.warn(
            "node.advertise",
            "\(advertise) is every machine itself, and Redis is on another: nodes on other machines cannot reach this "
                + "one; name an address that they can")
    }

    private var failure: ConfigurationProblems { ConfigurationProblems(problems: log.inOrder) }

    private func configuration(from value: ConfigurationValue) -> Configuration {
        let root = ConfigurationSection(value, at: "", known: Self.known, log: log)
        let cluster = root.section("cluster", known: Self.knownInCluster)
        let wechat = root.section("wechat", known: Self.knownInWeChat)
        let node = root.section("node", known: Self.knownInNode)
        // An empty `cluster:` is a mistake, not a single node: single nodes would end each other's tokens.
        let hasCluster = value["cluster"] != nil
        let apps = AppReader(secrets: secrets, log: log, hasRedis: hasCluster).apps(in: root)
        let tls = TLSReader(readFile: surroundings.readCertificateFile, log: log)
        return Configuration(
            storage: hasCluster
                ? .redis(self.cluster(in: cluster, RedisReader(secrets: secrets, tls: tls)))
                : .folder(stateFolder(in: node)),
            schedule: schedule(in: cluster.section("lease", known: Self.knownInLease), wechat),
            node: self.node(in: node, tls, hasPeers: hasCluster),
            wechat: self.wechat(in: wechat),
            apps: apps,
            clients: ClientReader(secrets: secrets, log: log, takesCertificates: TLSReader.takesCertificates(node))
                .clients(in: root, of: apps),
            tls: tls.material(in: node),
            alarms: alarms(in: root),
            audit: AuditReader(findPlace: surroundings.findPlace, log: log).audit(in: root)
        )
    }

    private static let defaultPorts = ["https": 443, "http": 80]

    static let known = ["cluster", "node", "wechat", "apps", "clients", "alarms", "audit"]
    static let knownInCluster = ["name", "redis", "redis-tls", "sentinel", "secret", "lease"]
    static let knownInLease = ["ttl"]
    static let knownInNode = [
        "id", "listen", "drain", "advertise", "tls", "plaintext", "peers-ca", "trusted-proxies", "state",
    ]
    static let knownInWeChat = ["base-url", "fallback-urls", "wecom-url", "timeout", "overlap", "watch"]
    static let knownInAlarms = ["webhook", "format"]
}

/// The sections of which there is one.
extension ConfigurationReader {
    private func cluster(in section: ConfigurationSection, _ redis: RedisReader) -> Configuration.Cluster {
        let name = section.text("name", allowed: NameRule.dotted.allowed, convert: NameRule.dotted.check)
        let location = redis.location(in: section) ?? RedisLocation(address: HostPort(host: "localhost", port: 6379))
        return Configuration.Cluster(
            name: name ?? Configuration.defaultClusterName,
            redis: location,
            secret: secrets.secret("secret", in: section) ?? Secret("")
        )
    }

    private func schedule(in lease: ConfigurationSection, _ wechat: ConfigurationSection) -> Schedule {
        let usual = Schedule()
        let bounds = Duration.seconds(1)...(.seconds(3600))
        let ttl = lease.duration("ttl", in: Schedule.allowedTTL, default: usual.ttl)
        let timeout = wechat.duration("timeout", in: Schedule.allowedCallTimeout, default: usual.callTimeout)
        let overlap = wechat.duration("overlap", in: bounds, default: usual.overlap)
        let watch = wechat.duration("watch", in: bounds, orZero: true, default: usual.watch)
        guard let ttl, let timeout, let overlap, let watch else { return usual }
        let schedule = Schedule(ttl: ttl, callTimeout: timeout, overlap: overlap, watch: watch)
        // If a leader dies during a call, the next one waits for the lease and for that call, then makes its own.
        let repair = ttl + schedule.callWindow + timeout
        if overlap < repair {
            log.warn(
                wechat.path(of: "overlap"),
                "\(DurationText.write(overlap)) is shorter than a takeover and a repair (\(DurationText.write(repair))), "
                    + "so callers may get a dead token; lower cluster.lease.ttl or wechat.timeout")
        }
        return schedule
    }

    private func wechat(in section: ConfigurationSection) -> Configuration.WeChat {
        let allowed = "https://host[:port], or http:// on this machine (127.0.0.1, ::1, localhost)"
        let address = { (text: String) -> String? in
            guard let parts = URLParts(text, defaultPorts: Self.defaultPorts),
                parts.scheme == "https" || parts.scheme == "http" && parts.authority.isLoopback
            else { return nil }
            return text.withoutTrailingSlashes
        }
        let baseURL = section.url("base-url", allowed: allowed, convert: address)
        let fallbacks = section.urls("fallback-urls", limit: Configuration.mostFallbacks, allowed: allowed, address)
        let wecomURL = section.url("wecom-url", allowed: allowed, convert: address)
        return Configuration.WeChat(
            baseURL: baseURL ?? Configuration.defaultBaseURL,
            fallbackURLs: fallbacks,
            // A simulator plays both.
            wecomURL: wecomURL ?? baseURL.flatMap { $0.hasPrefix("http:") ? $0 : nil } ?? Configuration.defaultWeComURL
        )
    }

    private func alarms(in root: ConfigurationSection) -> Configuration.Alarms? {
        guard root.value("alarms") != nil else { return nil }
        let section = root.section("alarms", known: Self.knownInAlarms)
        let format = section.choice("format", default: Webhook.Format.json)
        return secrets.url("webhook", in: section).map { Configuration.Alarms(webhook: $0, format: format) }
    }

    private func node(in section: ConfigurationSection, _ tls: TLSReader, hasPeers: Bool) -> Configuration.Node {
        let id = section.text("id", allowed: NameRule.dotted.allowed, convert: NameRule.dotted.check)
        if id == nil, section.value("id") == nil, NameRule.dotted.check(surroundings.hostName()) == nil {
            section.add(
                "id",
                found: "nothing, and a host name that is no name of a node",
                allowed: NameRule.dotted.allowed
            )
        }
        let listenForm = "host:port or [address]:port, a port from 1 to 65535"
        let listen = section.text("listen", allowed: listenForm) { HostPort($0) }
        let drain = section.duration("drain", in: .zero...(.seconds(300)), default: Configuration.defaultDrain)
        let address = listen ?? Configuration.defaultListen
        tls.refuseUnintendedPlaintext(in: section, on: address)
        return Configuration.Node(
            id: NodeName(id ?? surroundings.hostName()),
            listen: address,
            drain: drain ?? Configuration.defaultDrain,
            advertise: advertise(in: section, listen: section.value("listen") != nil ? listen : address, hasPeers),
            peersAuthorities: tls.authorities("peers-ca", in: section),
            trustedProxies: section.networks("trusted-proxies")
        )
    }

    private func stateFolder(in section: ConfigurationSection) -> String {
        let allowed = "a folder that this user can write or create, for the tokens of a node without cluster.redis"
        let isGiven = section.value("state") != nil
        let folder = isGiven ? section.text("state", allowed: allowed) { $0.isEmpty ? nil : $0 } : defaultStateFolder
        guard let folder else {
            if !isGiven { section.addMissing("state", allowed: allowed) }
            return ""
        }
        do {
            return try surroundings.findFolder(folder)
        } catch {
            let shown = section.value("state")?.shown ?? "the default, \(folder)"
            section.add("state", found: "\(shown): \(error.reason)", allowed: allowed)
            return ""
        }
    }

    /// systemd's `StateDirectory=`, which may list several, or else the XDG state home.
    private var defaultStateFolder: String? {
        func path(_ name: String) -> String? { surroundings.environment(name).flatMap { $0.hasPrefix("/") ? $0 : nil } }
        if let folders = path("STATE_DIRECTORY") { return String(folders.prefix { $0 != ":" }) }
        let home = path("XDG_STATE_HOME") ?? path("HOME").map { "\($0.withoutTrailingSlashes)/.local/state" }
        return home.map { "\($0.withoutTrailingSlashes)/wxkeeper" }
    }

    /// - Parameter listen: nil if it was wrong; nothing can then be said of a missing URL.
    private func advertise(in section: ConfigurationSection, listen: HostPort?, _ hasPeers: Bool) -> String {
        let scheme = section.value("tls") == nil ? "http" : "https"
        let allowed = "the \(scheme):// URL at which the other nodes reach this one"
        if section.value("advertise") == nil, let listen {
            guard hasPeers, !listen.isConcrete else { return "\(scheme)://\(listen)" }
            section.addMissing("advertise", allowed: "\(allowed), since node.listen is every address of this machine")
        }
        let advertise = section.url("advertise", allowed: allowed) { text in
            guard let parts = URLParts(text, defaultPorts: Self.defaultPorts), parts.scheme == scheme,
                parts.authority.isConcrete, parts.path.allSatisfy({ $0 == "/" })
            else { return nil }
            return text.withoutTrailingSlashes
        }
        return advertise ?? ""
    }
}

extension String {
    /// The text less the slashes at its end, so that a path can be put after it.
    package var withoutTrailingSlashes: String {
        var text = self[...]
        while text.hasSuffix("/") { text = text.dropLast() }
        return String(text)
    }
}
