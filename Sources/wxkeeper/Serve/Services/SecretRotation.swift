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

/// Rotates the node's secret, and lists everything that has to be re-encrypted.
struct SecretRotation: Service {
    private enum Rotator {
        case cluster(SecretRotator)
        case singleNode(SingleNodeRotator)
    }

    private let rotator: Rotator
    /// A rotation re-encrypts everything that is stored, which must not hold up the routes on the cooperative pool.
    ///
    /// Nil if there is no secondary secret.
    private let thread: TaskThread?

    /// Returns nil on a single node that has no secondary secret.
    init?(
        node: NodeParts,
        stores: Stores,
        lastLedger: SecretLedger?,
        traffic: Traffic,
        broker: EventBroker,
        passes: PassIssuer,
        logger: Logger
    ) async {
        let disk = DiskQueue(folder: node.view.directory.value.configuration.node.state)

        /// `sweep` is nil on a single node.
        @Sendable func reencrypt(in sweep: RedisSweep?) async throws(StoreError) {
            let configuration = node.view.directory.value.configuration
            if let sweep {
                try await stores.redis?.reencrypt(configuration.apps.compactMap(\.spec), in: sweep)
                try await stores.registryLog?.reencrypt(in: sweep)
            }
            try await stores.file?.reencrypt()
            try await broker.reencrypt(in: sweep)
            try await traffic.reencrypt(for: configuration.clients, in: sweep)
            try await disk.run { () throws(StoreError) in try stores.registryCopy.requirePrimarySecret() }
        }

        let isRotating = stores.keyring.secondary != nil
        thread = isRotating ? TaskThread(isUrgent: false) : nil
        let configuration = node.view.directory.value.configuration
        guard let cluster = configuration.cluster, let redis = stores.redis else {
            guard isRotating else { return nil }
            let singleNodeRotator = SingleNodeRotator(
                for: configuration.node,
                auditor: node.auditor,
                alarmBoard: node.alarmBoard,
                logger: logger
            ) { () throws(StoreError) in
                try await reencrypt(in: nil)
            }
            rotator = .singleNode(singleNodeRotator)
            return
        }
        let clusterRotator = await SecretRotator(
            for: node.view,
            in: cluster,
            after: lastLedger,
            auditor: node.auditor,
            alarmBoard: node.alarmBoard,
            processDetails: node.processDetails,
            session: redis.session,
            passLifetimeSeconds: PassIssuer.lifetimeSeconds,
            logger: logger,
            latestPassExpiry: { passes.latestExpiry },
            reencrypt: reencrypt
        )
        rotator = .cluster(clusterRotator)
    }

    func run() async {
        await withTaskExecutorPreference(thread) {
            switch rotator {
            case .cluster(let rotator): await rotator.run()
            case .singleNode(let rotator): await rotator.run()
            }
        }
    }
}
