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
                Exits with status 78 if the configuration is invalid, 69 if Redis or WeChat is unreachable, or 1 if \
                either rejects a request.
                """,
            zh: "退出码：78 配置有误，69 连不上 Redis 或微信，1 被 Redis 或微信拒绝。"
        ).translated
    )

    private static let maxListedNames = 10

    @OptionGroup var config: ConfigOption

    @Flag(
        help: ArgumentHelp(
            en: "Also test the port, Redis and the AppSecrets. Existing tokens remain valid.",
            zh: "同时实测端口、Redis 和 AppSecret，不影响正在使用的 token。"
        )
    )
    var live = false

    func run() async throws {
        let configuration = try config.load()
        warnIfRunAsRoot()
        for warning in configuration.warnings {
            Terminal.warn(warning.text(in: .user))
        }
        if let warning = try await SecretCheck.run(on: configuration) {
            Terminal.warn(warning.sentence(in: .user))
        }
        try Terminal.print(CheckPhrase.valid.translated)
        try Terminal.print(summary(of: configuration).text)
        guard live else { return }

        try Terminal.print("")
        let failures = await LiveCheck(configuration: configuration).run()
        if let exitCode = ExitCode(mostSevereOf: failures) { throw exitCode }
    }

    /// Warns that running as root hides any file permission problems the service would have.
    private func warnIfRunAsRoot() {
        // Skip the warning under systemd. The unit needs root to read the credentials, and by then the node has already
        // loaded the files as its own user.
        guard let file = config.file, ProcessEnvironment.value(of: "CREDENTIALS_DIRECTORY") == nil else { return }

        let directory = NodeDirectory(path: URL(filePath: file).deletingLastPathComponent().path)
        if directory.isForService {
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

        var items = Array(names.prefix(Self.maxListedNames))
        if names.count > items.count {
            items.append("+\(names.count - items.count)")
        }
        return items.joined(separator: ", ")
    }
}
