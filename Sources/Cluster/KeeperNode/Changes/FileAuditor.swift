import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperRegistry
import KeeperStore
import Synchronization

/// Adds the edits of the configuration file that end a tenure to the audit trail (see `Tenures`).
///
/// Each node does this when it gets the new file, so the next tenure begins with the last of them.
final class FileAuditor: Sendable {
    private let registrar: Registrar
    private let reporter: Reporter
    /// Keeps `holders`, because the configuration may be edited while the node is stopped.
    private let saved: EncryptedFile
    /// Nil before a node's first start.
    private let holders: Mutex<FileHolders?>

    init(registrar: Registrar, reporter: Reporter, saved: EncryptedFile) {
        self.registrar = registrar
        self.reporter = reporter
        self.saved = saved
        holders = Mutex(FileHolders.saved(in: saved))
    }

    /// Compares a file with the previous one.
    ///
    /// - Parameter store: Adds the records to the registry, before the node serves the file's clients.
    func audit(_ file: Configuration, storeTime: Instant, store: ([HistoryEntry]) async -> Void) async {
        let current = FileHolders(file)
        let former = holders.withLock { exchange(&$0, with: current) }
        // Calls have the time of the node, and the history has that of the store.
        let time = max(Int64(Date.now.unixMilliseconds), storeTime.sinceOrigin.milliseconds)

        let records = current.changes(since: former ?? current).map { change in
            var record = HistoryEntry(
                .changed(change, by: HistoryEntry.fileAuthor),
                by: HistoryEntry.Author(client: HistoryEntry.fileAuthor, address: nil),
                app: change.app.map { CredentialID($0) }
            )
            record.node = file.node.id.rawValue
            record.atMs = time
            return record
        }
        records.forEach(reporter.logAuditLine)
        await store(records)

        // Until `saved` has the new holders, the next start repeats the records, which only hides more.
        guard records.isEmpty || registrar.state.isOnDisk else { return }
        _ = await saved.write(JSON.encode(current))
    }
}
