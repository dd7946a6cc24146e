import KeeperCore
import KeeperStore

/// Follows one of the store's logs, and reads each batch once.
struct LogTail {
    /// One page of news.
    struct Step {
        var calls: [CallRecord] = []
        /// Whether the last batch that was read is gone, so that the following steps begin at the start of the log.
        var hasRestarted = false
        var hasMore = false
    }

    /// How many steps a reader takes at most before it goes on with what it has; a full log needs about fifty.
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

    /// Each page begins with the last batch of the page before.
    ///
    /// Positions alone would not do: they are used again after the store has been emptied or has lost writes.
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
        let lines = batches.flatMap { keyring.decryptTable($0.text, context: log.context) }
        return Step(calls: lines.compactMap(CallRecord.init(fields:)), hasMore: page.hasMore && !batches.isEmpty)
    }
}

extension TrafficLog {
    /// The context in which its batches are encrypted.
    var context: String { "calls \(rawValue)" }
}
