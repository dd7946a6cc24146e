import ArgumentParser
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Logging

struct Release: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Give up the lease of a node that has died.", "释放已退出节点的租约，让其他节点立即接管。")
    )

    @OptionGroup var config: ConfigOption

    func run() async throws {
        guard let membership = try Configuration.membership(file: config.file, environment: environment) else {
            return
        }
        let cluster = membership.cluster
        let store = RedisStore(cluster: cluster.name, route: cluster.redis, secret: cluster.secret, logger: .silent)
        _ = try await store.perform(.release(membership.node), before: .now + .seconds(3))
    }
}
