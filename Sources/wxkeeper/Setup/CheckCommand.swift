import ArgumentParser
import Basics
import FoundationEssentials
import KeeperConfiguration
import Localization

struct CheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: Localized(en: "Validate a configuration and report all errors.", zh: "检查配置，一次列出所有错误。").translated,
        discussion: Localized(
            en: """
                Also checks the ports and node.state, including run-time apps and clients, and changes nothing. Exits \
                with status 78 if the configuration is invalid or the node could not start, 69 if Redis or WeChat is \
                unreachable, or 1 if either rejects a request.
                """,
            zh: """
                同时检查端口和 node.state（含在线添加的应用和客户端），不做任何修改。\
                退出码：78 配置有误或节点无法启动，69 连不上 Redis 或微信，1 被 Redis 或微信拒绝。
                """
        ).translated
    )

    private static let maxListedNames = 10

    @OptionGroup var config: ConfigOption

    @Flag(
        help: ArgumentHelp(
            en: "Also test Redis and the AppSecrets. Existing tokens remain valid.",
            zh: "同时实测 Redis 和 AppSecret，不影响正在使用的 token。"
        )
    )
    var live = false

    func run() async throws {
        let isPackaged = directory?.isPackaged == true
        var environment = ProcessEnvironment.variables
        if isPackaged, environment["STATE_DIRECTORY"] == nil {
            environment["STATE_DIRECTORY"] = NodeDirectory.serviceState
        }
        let loaded = try Configuration.load(file: config.file, environment: environment)
        try DescriptorLimit.raise()
        var start = StartCheck(loaded, file: config.file, isPackaged: isPackaged)
        await start.run(readsRedis: live)

        warnIfRunAsRoot()
        for warning in loaded.warnings.map({ $0.text(in: .user) }) + start.warnings {
            Terminal.warn(warning)
        }
        for error in start.errors {
            Terminal.error(error)
        }
        if start.errors.isEmpty {
            try Terminal.print(CheckPhrase.valid.translated)
            try Terminal.print(summary(of: start.configuration).text)
        }

        var failures = start.errors.map { CommandError(.configuration, translated: $0) }
        if live {
            try Terminal.print("")
            failures += await LiveCheck(configuration: start.configuration).run()
        }
        if let exitCode = ExitCode(mostSevereOf: failures) { throw exitCode }
    }

    private var directory: NodeDirectory? {
        config.file.map { NodeDirectory(path: URL(filePath: $0).deletingLastPathComponent().path) }
    }

    /// Warns that running as root hides any file permission problems the service would have.
    private func warnIfRunAsRoot() {
        // Skip the warning under systemd. The unit needs root to read the credentials, and by then the node has already
        // loaded the files as its own user.
        guard ProcessEnvironment.value(of: "CREDENTIALS_DIRECTORY") == nil else { return }
        if directory?.isForService == true {
            Terminal.warn(CheckPhrase.runAsService(user: NodeDirectory.serviceUser).translated)
        }
    }

    private func summary(of configuration: Configuration) -> TextTable {
        let node = configuration.node
        let cluster =
            if let cluster = configuration.cluster {
                "\(cluster.name), \(cluster.redis)"
            } else {
                CheckPhrase.noCluster(stateDirectory: node.state).translated
            }
        let alarms = configuration.alarms?.format.rawValue ?? CheckPhrase.alarmsOff.translated

        var table = TextTable()
        table.add(CheckPhrase.cluster.translated, cluster)
        table.add(CheckPhrase.node.translated, "\(node.id), \(node.advertise)")
        table.add(CheckPhrase.apps.translated, list(configuration.apps.map(\.label)))
        table.add(CheckPhrase.clients.translated, list(configuration.clients.map(\.id)))
        table.add(CheckPhrase.alarms.translated, alarms)
        return table
    }

    private func list(_ names: [String]) -> String {
        guard !names.isEmpty else { return "-" }

        var items = Array(names.sorted().prefix(Self.maxListedNames))
        if names.count > items.count {
            items.append("+\(names.count - items.count)")
        }
        return items.joined(separator: ", ")
    }
}
