import Basics
import KeeperConfiguration
import KeeperCore
import KeeperNode
import KeeperRegistry
import KeeperStore
import Storage
import TestSupport
import WeChatSimulator

@testable import NodeFixtures

/// In-process nodes that share one `FileStore` and one simulated WeChat.
final class TestCluster {
    let weChat: SimulatorServer
    private let store: FileStore
    private let folder: String
    private var nodes: [TestNode] = []

    private init(weChat: SimulatorServer, store: FileStore, folder: String) {
        self.weChat = weChat
        self.store = store
        self.folder = folder
    }

    var secret: Secret { store.secrets.all[0] }

    static func run(_ body: (TestCluster) async throws -> Void) async throws {
        try await Sandbox.with { sandbox in
            let store = try FileStore(folder: sandbox.path, logger: LogRecorder().logger)
            let apps = [shop, blog].map { SimulatedApp(id: $0.rawValue, secret: appSecret) }

            try await SimulatorServer.run(apps: apps) { weChat in
                let cluster = TestCluster(weChat: weChat, store: store, folder: sandbox.path)
                defer { cluster.cancelNodes() }

                try await body(cluster)
                for node in cluster.nodes {
                    await node.stop()
                }
                await store.close()
            }
        }
    }

    func start(
        _ name: String = "a",
        apps: [App] = [makeApp()],
        overlap: Duration = .seconds(300),
        callTimeout: Duration = .seconds(30),
        yaml: String = "",
        hints: AsyncStream<Void> = AsyncStream { _ in },
        isStoreDown: Bool = false
    ) async throws -> TestNode {
        let sections = "node: { id: \(name) }\nwechat: { base-url: '\(weChat.url)' }\n"
        var configuration = try makeConfiguration(sections + yaml)
        configuration.apps = apps
        // Use a long TTL and call timeout, so that neither expires on a slow machine.
        configuration.schedule = Schedule(ttl: .seconds(60), callTimeout: callTimeout, overlap: overlap)

        let spy = SpyStore(store, hints: hints)
        spy.update { $0.isDown = isStoreDown }

        let log = LogRecorder()
        let copy = RegistryFile(folder: "\(folder)/\(name)", keyring: Keyring(secret))
        let registrar = try await Registrar(file: configuration, saved: SavedRegistry(reading: copy), log: nil)
        let service = NodeService(
            registrar: registrar,
            store: spy,
            roster: RosterStore(folder: "\(folder)/\(name)", singleNode: NodeName(name), keyring: Keyring(secret)),
            notifications: EncryptedFile("notifications", in: "\(folder)/\(name)", keyring: Keyring(secret)),
            holders: EncryptedFile("holders", in: "\(folder)/\(name)", keyring: Keyring(secret)),
            keyring: Keyring(secret),
            version: "1.2.3",
            maxForwards: 64,
            logger: log.logger
        )
        let node = TestNode(service: service, store: spy, log: log, task: Task { await service.run() })
        nodes.append(node)
        return node
    }

    private func cancelNodes() {
        for node in nodes {
            node.task.cancel()
        }
    }
}
