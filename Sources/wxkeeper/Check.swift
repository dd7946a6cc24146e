import ArgumentParser
import Basics
import CurlClient
import FoundationEssentials
import Glibc
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode
import KeeperServer
import KeeperStore
import WeChatAPI

struct Check: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Report every mistake in a configuration.", "检查配置，一次列出所有错误。"),
        discussion: localized(
            "Exits with 78 for a mistake, 69 if Redis or WeChat is unreachable, and 1 if one of them refuses.",
            "退出码：78 配置有误，69 连不上 Redis 或微信，1 被 Redis 或微信拒绝。"
        )
    )

    @OptionGroup var config: ConfigOption
    @Flag(
        help: .text(
            "Also try the port, Redis and the AppSecrets. Tokens in use stay valid.",
            "同时实测端口、Redis 和 AppSecret，不影响正在使用的 token。"
        )
    )
    var live = false

    func run() async throws {
        let configuration = try loadForService()
        for warning in configuration.warnings { Console.warn(warning.text(in: language)) }
        try Console.print(localized("The configuration is valid.\n", "配置格式正确。\n") + summary(of: configuration))
        guard live else { return }
        try Console.print("")
        var check = LiveCheck(configuration: configuration)
        try await check.run()
        if let gravest = check.failures.map(\.rawValue).max() { throw ExitCode(gravest) }
    }

    /// Root can read every file, so it also has to find out whether the node's own user can.
    private func loadForService() throws(ConfigurationError) -> Configuration {
        guard geteuid() == 0, let file = config.file else { return try config.load() }
        let running = RunningNode.all(of: file)
        if let node = running.first(where: \.canReadFile) { return try config.load(for: node.user) }
        if let user = SystemUser(ofPackageFolder: URL(filePath: file).deletingLastPathComponent().path) {
            return try config.load(for: user)
        }
        // Anybody can pose as a node, and root may run a node from another user's file, so these are only guesses.
        let configuration = try config.load()
        guard let likelyUser = running.first?.user ?? SystemUser(owning: file), likelyUser.id != 0 else {
            return configuration
        }
        do {
            _ = try config.load(for: likelyUser)
        } catch {
            for problem in error.problems { Console.warn(problem.text(in: language)) }
        }
        return configuration
    }

    private func summary(of configuration: Configuration) -> String {
        func list(_ names: [String]) -> String {
            names.isEmpty
                ? "-" : names.prefix(10).joined(separator: ", ") + (names.count > 10 ? ", +\(names.count - 10)" : "")
        }
        let node = configuration.node
        let single = localized("none; tokens are kept in \(node.state)", "无，token 保存在 \(node.state)")
        return Console.table([
            [localized("cluster", "集群"), configuration.cluster.map { "\($0.name), \($0.redis)" } ?? single],
            [localized("node", "节点"), "\(node.id), \(node.advertise)"],
            [localized("apps", "应用"), list(configuration.apps.map(\.label))],
            [localized("clients", "客户端"), list(configuration.clients.map(\.id))],
            [localized("alarms", "告警"), configuration.alarms?.format.rawValue ?? localized("off", "未配置")],
        ])
    }
}

/// Tries what a node would do at its start, without disturbing one that is running.
private struct LiveCheck {
    private static let mostApps = 100

    let configuration: Configuration
    var failures: [CommandError.Status] = []

    mutating func run() async throws {
        await step("node.listen", checkPort)
        if let cluster = configuration.cluster {
            checkAdvertisedAddress()
            await step("Redis") { [self] in try await checkRedis(cluster) }
        }
        let wechat = WeChatAPI(try WeChatRoute(configuration))
        var unchecked = configuration.apps.count
        // By `apps[].base-url`. Each further app there would cost another timeout.
        var unreachableServers: Set<String?> = []
        for app in configuration.apps.prefix(Self.mostApps) where !unreachableServers.contains(app.baseURL) {
            unchecked -= 1
            let failure = await step(app.label) { [self] in try await checkSecret(of: app, at: wechat) }
            if failure == .unreachable { unreachableServers.insert(app.baseURL) }
        }
        if unchecked > 0 { Console.warn(localized("apps not checked: \(unchecked)", "还有 \(unchecked) 个应用未检查")) }
    }

    /// Prints the result of one check, and returns how it failed.
    @discardableResult
    private mutating func step(_ subject: String, _ check: () async throws -> String) async -> CommandError.Status? {
        do {
            try Console.print("✓ \(subject): \(await check())")
            return nil
        } catch {
            let failure = CommandError(error) ?? CommandError(.failed, "\(error)")
            Console.error("✗ \(subject): \(failure.message)")
            failures.append(failure.status)
            return failure.status
        }
    }

    private func checkPort() async throws -> String {
        let (node, address) = (configuration.node, configuration.node.listen)
        guard let failure = address.bindFailure() else { return localized("\(address) is free", "\(address) 可用") }
        guard let request = try? CurlRequest(HTTPURL(node.localURL + "/livez"), caFile: node.peersCA),
            let response = try? await CurlClient.shared.send(request, timeout: .seconds(5)),
            response.header("X-Wxkeeper-Node") == node.id.rawValue
        else { throw failure }
        return localized(
            "node \(node.id) is already running on \(address); if it uses a different configuration, stop it first",
            "节点 \(node.id) 已在 \(address) 上运行；如果它用的不是这份配置，请先停掉"
        )
    }

    private func checkAdvertisedAddress() {
        guard let host = try? HTTPURL(configuration.node.advertise).address.host,
            host != configuration.node.listen.host,
            HostPort(host: host, port: 0).bindFailure() != nil
        else { return }
        Console.warn(
            localized(
                "node.advertise: \(host) is not an address of this machine; correct it unless it is forwarded here",
                "node.advertise：\(host) 不是本机地址；如果没有做端口映射，请更正"
            )
        )
    }

    private func checkRedis(_ cluster: ClusterSettings) async throws -> String {
        let redis = try await RedisInspection(cluster, hasMirrors: configuration.apps.contains { !$0.mirrors.isEmpty })
        for warning in redis.warnings { Console.warn(warning.sentence(in: language)) }
        let conflict =
            cluster.otherSecretMessage
            + localized(
                " Copy cluster.secret from one of its nodes, or change cluster.name.",
                "请从该集群的节点复制 cluster.secret，或修改 cluster.name。"
            )
        if redis.otherSecret == .running { throw CommandError(.configuration, conflict) }
        // Stopping all nodes is how the secret is changed.
        if redis.otherSecret == .stopped { Console.warn(conflict) }
        let server = redis.address + (redis.version.map { " (\($0))" } ?? "")
        return localized("\(server) accepts writes and runs the scripts", "\(server) 可以写入，脚本运行正常")
    }

    /// WeChat names the address it sees only when it refuses it.
    private func checkSecret(of app: App, at wechat: WeChatAPI) async throws -> String {
        // Never /cgi-bin/token, even for a classic app: these two return the current token, and leave classic ones alone.
        switch await wechat.fetch(app, app.tokenType == .wecom ? .wecom : .stable, before: .now + .seconds(10)) {
        case .refused(let refusal): throw refusal.failure
        case .notSent(let failure), .unknown(let failure, _): throw failure
        case .issued(let token, _):
            // WeCom checks the address only when a token is used.
            if app.tokenType == .wecom,
                case .inconclusive(let failure) = await wechat.probe(app, token, before: .now + .seconds(10))
            {
                throw failure
            }
            return localized("WeChat accepts the secret from this machine", "AppSecret 正确，本机可以获取 token")
        }
    }
}

extension SystemUser {
    /// The service's user, if this is a folder like the one that the Debian package makes.
    init?(ofPackageFolder folder: String) {
        let group = try? FileManager.default.attributesOfItem(atPath: folder)[.groupOwnerAccountName] as? String
        guard group == "wxkeeper" else { return nil }
        self.init(named: "wxkeeper")
    }

    fileprivate init?(owning file: String) {
        var status = stat()
        guard unsafe stat(file, &status) == 0 else { return nil }
        self.init(id: status.st_uid)
    }
}

extension RedisInspection {
    init(_ cluster: ClusterSettings, hasMirrors: Bool) async throws(Failure) {
        try await self.init(
            cluster: cluster.name,
            route: cluster.redis,
            secret: cluster.secret,
            hasMirrors: hasMirrors,
            patience: .seconds(5)
        )
    }
}

extension ClusterSettings {
    var otherSecretMessage: String {
        localized("Redis already has a cluster `\(name)` with another secret.", "Redis 里已有名为 `\(name)` 的集群，但集群密钥不同。")
    }
}
