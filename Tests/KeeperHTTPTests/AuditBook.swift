import KeeperCore
import KeeperHTTP
import Synchronization

/// Keeps what the audit is told, or has no room for anything.
final class AuditBook: Auditing {
    let reads: AuditedReads
    private let isFull: Bool
    private let book = Mutex<[AuditRecord]>([])

    init(reads: AuditedReads = .none, isFull: Bool = false) {
        self.reads = reads
        self.isFull = isFull
    }

    var records: [AuditRecord] { book.withLock { $0 } }
    var lostCount: Int { isFull ? 7 : 0 }

    func note(_ record: AuditRecord) { if !isFull { book.withLock { $0.append(record) } } }

    func write(_ record: AuditRecord) async throws(AuditFailure) {
        guard !isFull else { throw AuditFailure(reason: "no space left") }
        note(record)
    }
}
