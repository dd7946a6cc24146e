import KeeperCore
import Storage

/// Follows one of the store's logs, and reads each batch once.
struct LogTail {
    /// One page of new calls.
    struct Step {
        var calls: [CallRecord] = []
        /// Whether the last batch we read has disappeared.
        ///
        /// If so, the next step starts from the beginning of the log.
        var hasRestarted = false
        var hasMore = false
    }

    /// The maximum number of pages to read in one pass.
    ///
    /// A full log has about 50.
    static let maxSteps = 100

    private let log: TrafficLog
    private let store: any TrafficStore
    private let keyring: Keyring
    private var lastBatch: TrafficLog.Batch?

    init(_ log: TrafficLog, store: any TrafficStore, keyring: Keyring) {
        self.log = log
        self.store = store
        self.keyring = keyring
    }

    /// Reads to the end of the log.
    mutating func newCalls() async throws(StoreError) -> [CallRecord] {
        // Advance only if every page arrives, or the earlier pages would be lost.
        var tail = self
        var calls: [CallRecord] = []
        for _ in 1...Self.maxSteps {
            let step = try await tail.next()
            calls += step.calls
            guard step.hasMore else { break }
        }
        self = tail
        return calls
    }

    /// Reads the next page, which overlaps the previous page by one batch to detect a reset.
    ///
    /// Positions alone are not enough, because they are reused after the store is flushed or loses writes.
    mutating func next() async throws(StoreError) -> Step {
        let page = try await store.batches(of: log, from: lastBatch?.position ?? 0)
        var batches = page.batches[...]
        if let lastBatch {
            guard let index = batches.firstIndex(of: lastBatch) else {
                self.lastBatch = nil
                return Step(hasRestarted: true, hasMore: true)
            }
            batches = batches[(index + 1)...]
        }
        lastBatch = batches.last ?? lastBatch
        let tables = batches.map { keyring.decryptTable($0.text, context: log.context) }
        return Step(calls: tables.flatMap(CallTable.calls(in:)), hasMore: page.hasMore && !batches.isEmpty)
    }
}

extension TrafficLog {
    /// The encryption context for this log's batches.
    var context: String { "calls \(rawValue)" }
}
