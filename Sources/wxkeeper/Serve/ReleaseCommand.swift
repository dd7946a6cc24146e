import ArgumentParser
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Localization
import Storage

struct ReleaseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "release",
        abstract: Localized(
            en: "Release a stopped node's leader lease so that another node can take over immediately.",
            zh: "释放已退出节点的租约，让其他节点立即接管。"
        ).translated
    )

    private static let timeout = Duration.seconds(3)

    @OptionGroup var config: ConfigOption

    func run() async throws {
        let identity = try Configuration.identity(file: config.file, environment: ProcessEnvironment.variables)

        // A single node has no lease to release.
        guard let identity else { return }

        // The secret is empty here. That is fine, because `release` doesn't encrypt or decrypt anything.
        let store = RedisStore.silent(for: identity.cluster)
        try await store.releaseAfterExit(of: identity.node, before: .now + Self.timeout)
    }
}
