import FoundationEssentials
import KeeperCore
import Localization
import Logging
import Storage
import Synchronization

/// Writes the recorder's data to the store.
///
/// Counts and calls are sent at most once. After an error we cannot know whether they arrived, so they are dropped
/// along with the rest of that flush. The store may therefore miss some, but never has duplicates. Key usage records,
/// and the marks on days that miss counts, are safe to write twice, so they are kept for the next flush.
struct TrafficWriter {
    /// Nil if the last write succeeded.
    private(set) var lastError: StoreError?
    /// The ledger for the day of the most recent requests.
    private(set) var ledger: UsageLedger

    private let store: any TrafficStore
    private let keyring: Keyring
    private let recorder: TrafficRecorder
    private let logger: Logger
    private var unwrittenKeyUses: [[UInt8]: [ClientKeyUse]] = [:]
    private var unmarkedGaps: Set<BeijingDay> = []
    /// Whether any write has been attempted during this flush.
    private var hasTried = false
    /// The error that ended this flush.
    private var failure: StoreError?

    init(store: any TrafficStore, keyring: Keyring, recorder: TrafficRecorder, logger: Logger) {
        self.store = store
        self.keyring = keyring
        self.recorder = recorder
        self.logger = logger
        ledger = UsageLedger(day: BeijingDay(of: .now), store: store, keyring: keyring)
    }

    /// False while key usage records are waiting for a store that rejects writes.
    var hasSavedKeyUses: Bool { lastError == nil || unwrittenKeyUses.isEmpty }

    /// Writes everything that has been recorded, and returns the calls (failures first) even if writing failed.
    @discardableResult
    mutating func flush() async -> [CallRecord] {
        let buffer = recorder.take()
        hasTried = false
        failure = nil

        // Write the usage first. When another node sees a quota error, it needs the usage to identify the client.
        var losses = TrafficRecorder.Losses()
        for (hour, counts) in buffer.usage.sorted(by: { $0.key.day.number < $1.key.day.number }) {
            losses.usage += await write(counts, of: hour)
        }
        losses.calls += await append(buffer.failed, to: .failed)
        losses.calls += await append(buffer.succeeded, to: .succeeded)
        await write(buffer.keyUses)
        await markGaps()

        recorder.currentLosses.withLock { total in
            total.calls += losses.calls
            total.usage += losses.usage
        }
        updateLastError()
        return buffer.failed + buffer.succeeded
    }

    /// Returns the number of requests that were dropped.
    private mutating func write(_ counts: [UsageKey: UsageCounts], of hour: BeijingDay.Hour) async -> Int {
        if ledger.day != hour.day {
            ledger = UsageLedger(day: hour.day, store: store, keyring: keyring)
        }
        let rows = ledger.add(counts, hour: hour.number)
        let isWritten = await attempt { writer throws(StoreError) in try await writer.ledger.write(rows) }
        if isWritten { return 0 }
        unmarkedGaps.insert(hour.day)
        return counts.values.reduce(0) { $0 + $1.calls }
    }

    private mutating func markGaps() async {
        for day in unmarkedGaps {
            var ledger = UsageLedger(day: day, store: store, keyring: keyring)
            let isMarked = await attempt { _ throws(StoreError) in try await ledger.write([.gap: UsageCounts()]) }
            if isMarked {
                unmarkedGaps.remove(day)
            }
        }
    }

    /// Returns the number of calls that were dropped.
    private mutating func append(_ calls: [CallRecord], to log: TrafficLog) async -> Int {
        var droppedCount = 0
        for batch in calls.chunks {
            let isWritten = await attempt { writer throws(StoreError) in
                let text = writer.keyring.encryptTable(CallTable.rows(for: batch), context: log.context)
                try await writer.store.append(text, count: batch.count, to: log)
            }
            droppedCount += isWritten ? 0 : batch.count
        }
        return droppedCount
    }

    private mutating func write(_ keyUses: [[UInt8]: [ClientKeyUse]]) async {
        unwrittenKeyUses.merge(keyUses) { ClientKeyUse.latest(of: $1 + $0) }
        guard !unwrittenKeyUses.isEmpty else { return }
        _ = await attempt { writer throws(StoreError) in
            try await KeyUseStore(store: writer.store, keyring: writer.keyring).merge(&writer.unwrittenKeyUses)
        }
    }

    /// Runs a write unless one has already failed during this flush, so that an unavailable store costs only one
    /// timeout.
    private mutating func attempt(_ write: (inout Self) async throws(StoreError) -> Void) async -> Bool {
        guard failure == nil else { return false }
        hasTried = true
        do {
            try await write(&self)
        } catch {
            failure = error
        }
        return failure == nil
    }

    /// Updates `lastError`, and logs when writes start failing or recover.
    private mutating func updateLastError() {
        guard hasTried else { return }
        if let failure, lastError == nil {
            logger.log(.callLogFailing(on: nil, because: failure))
        } else if failure == nil, lastError != nil {
            logger.log(.recordingAgain)
        }
        lastError = failure
    }
}
