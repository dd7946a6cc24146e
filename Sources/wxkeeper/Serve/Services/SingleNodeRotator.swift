import Alarms
import KeeperConfiguration
import KeeperCore
import KeeperNode
import KeeperRegistry
import KeeperStore
import Localization
import Logging
import Threads

/// Moves a single node's data to its new secret, and then deletes the old one.
///
/// Unlike the `SecretRotator`, it has no other nodes to wait for, so one sweep is enough.
struct SingleNodeRotator: Sendable {
    private static let retryPause = Duration.seconds(5)
    private static let alarmSource = "secrets"

    private let node: NodeSettings
    private let auditor: any Auditor
    private let alarmBoard: AlarmBoard
    private let disk: DiskQueue
    private let logger: Logger
    private let reencrypt: @Sendable () async throws(StoreError) -> Void

    /// `reencrypt` re-encrypts everything that the node stores.
    init(
        for node: NodeSettings,
        auditor: any Auditor,
        alarmBoard: AlarmBoard,
        logger: Logger,
        reencrypt: @escaping @Sendable () async throws(StoreError) -> Void
    ) {
        self.node = node
        self.auditor = auditor
        self.alarmBoard = alarmBoard
        self.logger = logger
        self.reencrypt = reencrypt
        disk = DiskQueue(folder: node.state)
    }

    /// Runs until the task is cancelled.
    func run() async {
        while let error = await rotate(), !Task.isCancelled {
            let message = Message.rotationUnfinished(on: node.id, because: error)
            alarmBoard.set([Alarm(.secretRotation, message: message, name: message.code)], from: Self.alarmSource)
            _ = await Task.pause(for: Self.retryPause)
        }
        alarmBoard.set([], from: Self.alarmSource)
        await Task.waitForCancellation()
    }

    /// Returns nil once the old secret is gone.
    private func rotate() async -> StoreError? {
        do {
            try await reencrypt()
            try await disk.run { () throws(StoreError) in try NodeSecrets.deleteSecondary(in: node.state) }
        } catch {
            return error
        }
        logger.log(.secretRotated)
        auditor.record(HistoryEntry(.secretReplaced))
        return nil
    }
}
