import KeeperRegistry
import KeeperStore
import Threads

/// The changes to apps and clients that 1.0.0-rc.1 stored in a history list.
struct LegacyChanges {
    private static let retryPause = Duration.seconds(5)

    let history: HistoryReader
    let registrar: Registrar

    /// Copies them to the audit trail, as soon as the store responds.
    func copyToAuditTrail() async {
        repeat {
            if let changes = try? await history.load(.changes, length: .max) {
                return await registrar.importRecords(changes)
            }
        } while await Task.pause(for: Self.retryPause)
    }
}
