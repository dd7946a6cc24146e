package import Alarms
import Basics
import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore
import KeeperRegistry
import KeeperStore
import Localization
package import Logging
package import Storage
import Threads

/// Moves stored data from `cluster.secondary-secret` to `cluster.secret`, and reports its progress in the heartbeats.
///
/// A node sweeps only while all running nodes write with the same secret, so nodes that have swapped their secrets do
/// not fight with those that have not. After a clean sweep it rests until its `Circumstances` change.
package actor SecretRotator {
    /// What changes whenever old values may have come back: by a failover, a restored backup, or another node.
    private struct Circumstances: Equatable {
        let server: UInt64?
        let epoch: Epoch
        let peers: Set<Incarnation>

        init(_ state: NodeState) {
            server = state.storeServer
            epoch = state.epoch
            peers = Set(state.view.peers.map(\.status.incarnation))
        }
    }

    private static let period = Duration.milliseconds(500)
    private static let minRecheckPause = Duration.seconds(5)
    /// The pause before a recheck, as a multiple of the time that the last sweep took.
    private static let recheckPauseFactor = 20
    /// Pass expiries are rounded up to this, so that they change the heartbeat at most once a minute.
    private static let expiryStepSeconds = 60

    private let node: any NodeView
    private let alarmBoard: AlarmBoard
    private let processDetails: ProcessDetails
    private let session: RedisSession
    private let latestPassExpiry: @Sendable () -> Int?
    private let reencrypt: @Sendable (RedisSweep) async throws(StoreError) -> Void
    private let folder: String
    private let disk: DiskQueue
    private let logger: Logger

    private var ledger: SecretLedger
    /// Whether the last attempt to save the ledger has failed.
    private var needsSaving = false
    /// The circumstances in which the last sweep began, or nil unless it was clean.
    private var cleanSweep: Circumstances?
    /// Why the last sweep failed.
    package private(set) var sweepError: StoreError?
    private var nextSweep = ContinuousClock.now

    /// Creates the rotator.
    ///
    /// Call this before the node runs, so that its first heartbeat names its secrets.
    ///
    /// - Parameters:
    ///   - last: The ledger of the previous run, or nil if there is none.
    ///   - latestPassExpiry: Returns when the last pass that this process issued expires, in Unix seconds.
    ///   - reencrypt: Re-encrypts everything that the node stores, in Redis and on its disk.
    package init(
        for node: any NodeView,
        in cluster: ClusterSettings,
        after last: SecretLedger?,
        auditor: any Auditor,
        alarmBoard: AlarmBoard,
        processDetails: ProcessDetails,
        session: RedisSession,
        passLifetimeSeconds: Int,
        logger: Logger,
        latestPassExpiry: @escaping @Sendable () -> Int?,
        reencrypt: @escaping @Sendable (RedisSweep) async throws(StoreError) -> Void
    ) async {
        self.node = node
        self.alarmBoard = alarmBoard
        self.processDetails = processDetails
        self.session = session
        self.logger = logger
        self.latestPassExpiry = latestPassExpiry
        self.reencrypt = reencrypt
        folder = node.directory.value.configuration.node.state
        disk = DiskQueue(folder: folder)

        let secrets = SecretUse(cluster)
        let passExpiry = Date.now.unixSeconds + passLifetimeSeconds
        if let last, last.use.primary != secrets.primary {
            auditor.record(HistoryEntry(.secretReplaced))
        }
        ledger = SecretLedger(secrets, after: last, passExpiry: passExpiry)
        do {
            try await writeLedger()
        } catch {
            // A node can run without its disk, but a ledger that cannot be written may be out of date.
            ledger.assumeUnrecordedPasses(until: passExpiry)
            // A node may have no writable directory on purpose, but a disk that hangs is always a fault.
            if error == .timedOut {
                logger.log(.startingWithoutDisk(path: folder))
            }
        }
        publish()
    }

    /// Runs until the task is cancelled.
    ///
    /// Cancel it only after the node has stopped issuing passes.
    package func run() async {
        let connection = session.makeFeatureConnection()
        while await Task.pause(untilNext: Self.period) {
            if ledger.use.secondary != nil {
                await advance(on: connection)
            }
            recordPasses()
            if needsSaving {
                try? await writeLedger()
            }
            publish()
        }
        await connection.close()

        recordPasses()
        ledger.coversAllPasses = true
        await saveLedger()
    }

    private var hasReencrypted: Bool { cleanSweep != nil }

    private func saveLedger() async {
        do {
            try await writeLedger()
        } catch {
            logger.log(.ledgerNotSaved(because: error))
        }
    }

    private func writeLedger() async throws(StoreError) {
        needsSaving = true
        try await disk.run { [ledger, folder] () throws(StoreError) in try ledger.write(in: folder) }
        needsSaving = false
    }

    private func advance(on connection: FeatureConnection) async {
        if canSweep, cleanSweep != Circumstances(node.state), .now >= nextSweep {
            await sweep(on: connection)
        }
        // Check again, because the cluster may have changed during the sweep.
        if !canSweep {
            cleanSweep = nil
            sweepError = nil
            nextSweep = .now
        }

        // Save this before publishing it, so that the next start agrees with what `status` has said. If the disk fails,
        // `run` saves it later, and until then a start only insists on the secondary secret for longer.
        let hasSecondaryData = hasSecondaryWriter || (ledger.hasSecondaryData && !hasReencrypted)
        if hasSecondaryData != ledger.hasSecondaryData {
            ledger.hasSecondaryData = hasSecondaryData
            await saveLedger()
        }
    }

    /// Records the other nodes' passes too, because those stay valid if their node is lost or removed.
    private func recordPasses() {
        if let expiry = latestPassExpiry() {
            let step = Self.expiryStepSeconds
            let roundedUp = (expiry / step + 1) * step
            ledger.recordPasses([ledger.use.primary: roundedUp])
        }
        for secrets in node.state.heartbeats.compactMap(\.status.secrets) {
            ledger.recordPasses(secrets.passExpiries)
        }
    }

    private var hasSecondaryWriter: Bool {
        node.cluster.peers.contains { $0.status.secrets?.primary != ledger.use.primary }
    }

    private var canSweep: Bool { node.state.knowsMembers(at: node.now) && !hasSecondaryWriter }

    private func sweep(on connection: FeatureConnection) async {
        let start = ContinuousClock.now
        let circumstances = Circumstances(node.state)
        let sweep = RedisSweep(on: connection)
        do {
            try await reencrypt(sweep)
            sweepError = nil
            cleanSweep = sweep.isClean ? circumstances : nil
        } catch {
            sweepError = Task.isCancelled ? nil : error
            cleanSweep = nil
        }

        // A sweep that replaced values is repeated without this pause, to confirm that none are left.
        if hasReencrypted || sweepError != nil {
            nextSweep = .now + max(Self.minRecheckPause, start.duration(to: .now) * Self.recheckPauseFactor)
        }
    }

    private func publish() {
        var use = ledger.use
        use.hasReencrypted = hasReencrypted
        processDetails.record(use)

        let state = node.state
        var problems: [Message] = []
        let lacking = use.membersLackingPrimary(among: state.view.peers.map(\.status))
        if !lacking.isEmpty {
            problems.append(.secretSwappedEarly(on: state.me.name, lacking: lacking))
        }
        if let sweepError {
            problems.append(.reencryptionFailing(on: state.me.name, because: sweepError))
        }
        alarmBoard.set(problems.map { Alarm(.secretRotation, message: $0, name: $0.code) }, from: "secrets")
    }
}

extension NodeState {
    /// Whether the list of running nodes is up to date.
    func knowsMembers(at now: Instant) -> Bool { isStoreWorking && now < staleAt }
}
