import Synchronization

/// The audit records that wait to be added to the trail.
final class AuditQueue: Sendable {
    private static let capacity = 2000

    private let pending = Mutex<[HistoryEntry]>([])
    private let repeats = Mutex(RepeatFilter())
    private let signal = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    /// Yields when there are new records.
    var arrivals: AsyncStream<Void> { signal.stream }

    /// The waiting records, oldest first, which stay in the queue until `removeFirst`.
    var records: [HistoryEntry] { pending.withLock { $0 } }

    /// Adds a record, unless it has been repeated too often or the queue is full.
    func append(_ record: HistoryEntry) {
        guard repeats.withLock({ $0.admits(record) }) else { return }
        pending.withLock { records in
            guard records.count < Self.capacity else { return }
            records.append(record)
        }
        signal.continuation.yield()
    }

    func removeFirst(_ count: Int) {
        pending.withLock { $0.removeFirst(count) }
    }
}
