import ArgumentParser
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Localization
import Logging
import Storage

struct ReleaseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "release",
        abstract: Localized(
            en: "Release the lease held by a node that has exited.",
            zh: "释放已退出节点的租约，让其他节点立即接管。"
        ).translated
    )

    private static let timeout = Duration.seconds(3)

    @OptionGroup var config: ConfigOption

    func run() async throws {
        let membership = try Configuration.membership(file: config.file, environment: ProcessEnvironment.variables)

        // A single node has no lease that another node could be waiting for.
        guard let membership else { return }

        // The secret is empty here, which is enough, because `release` encrypts and decrypts nothing.
        let cluster = membership.cluster
        let silent = Logger(label: "wxkeeper") { _ in SwiftLogNoOpLogHandler() }
        let store = RedisStore(
            cluster: cluster.name,
            route: cluster.redis,
            keyring: Keyring(cluster.secret),
            logger: silent
        )
        _ = try await store.perform(.release(membership.node), before: .now + Self.timeout)
    }
}
