import CallLog
import Callbacks
import Gateway
import KeeperConfiguration
import KeeperCore
import KeeperNode
import KeeperStore
import Logging
import ServiceLifecycle
import Storage
import Threads

/// Runs the `SecretRotator`, and lists everything that it has to re-encrypt.
struct SecretRotation: Service {
    private let rotator: SecretRotator
    /// During a rotation the rotator waits for the disk, which must not block the cooperative pool.
    ///
    /// Nil otherwise, because the rotator then writes only at startup and shutdown.
    private let thread: TaskThread?

    /// Returns nil on a single node.
    init?(
        node: NodeService,
        stores: Stores,
        traffic: Traffic,
        broker: EventBroker,
        passes: PassIssuer,
        logger: Logger
    ) async {
        guard let cluster = node.directory.value.configuration.cluster, let redis = stores.redis else { return nil }
        thread = cluster.secondarySecret == nil ? nil : TaskThread(isUrgent: false)
        rotator = await SecretRotator(
            for: node,
            in: cluster,
            session: redis.session,
            passLifetimeSeconds: PassIssuer.lifetimeSeconds,
            logger: logger,
            latestPassExpiry: { passes.latestExpiry },
            reencrypt: { sweep throws(StoreError) in
                let configuration = node.directory.value.configuration
                try await redis.reencrypt(configuration.apps.compactMap(\.spec), in: sweep)
                try await stores.registryLog?.reencrypt(in: sweep)
                try await broker.reencrypt(in: sweep)
                try await traffic.reencrypt(for: configuration.clients, in: sweep)
                try stores.registryCopy.requirePrimarySecret()
            }
        )
    }

    func run() async {
        await withTaskExecutorPreference(thread) { await rotator.run() }
    }
}
