import FoundationEssentials
import KeeperCore
import KeeperMessages
import KeeperStore
import Logging
import Synchronization

/// Takes the recorder's notes to the store.
///
/// Counts and calls are sent once. After an error nobody knows whether they have arrived, so they are dropped with all
/// that was to follow them: the store may lack some, but never has any twice. Sightings do no harm twice, and wait.
struct TrafficWriter {
    /// A run of writes that have failed.
    struct Outage {
        let start: ContinuousClock.Instant
        var error: StoreError
    }

    /// Nil if the last write has succeeded.
    private(set) var outage: Outage?
    /// That of the day on which the last requests came.
    private(set) var ledger: UsageLedger

    private let store: any TrafficStore
    private let keyring: Keyring
    private let recorder: TrafficRecorder
    private let logger: Logger
    private var unwrittenSightings: [[UInt8]: [Sighting]] = [:]
    /// Whether the store has been sent anything in this round.
    private var hasTried = false
    /// The error that has ended this round's writing.
    private var failure: StoreError?

    init(store: any TrafficStore, keyring: Keyring, recorder: TrafficRecorder, logger: Logger) {
        self.store = store
        self.keyring = keyring
        self.recorder = recorder
        self.logger = logger
        ledger = UsageLedger(day: BeijingDay(of: .now), store: store, keyring: keyring)
    }

    /// Writes all that has been noted, and returns the summaries of the calls whether or not that has worked.
    @discardableResult
    mutating func flush() async -> [CallRecord] {
        let notes = recorder.take()
        let summaries = CallRecord.summaries(of: [notes.succeeded, notes.failed, notes.unlogged].joined())
        hasTried = false
        failure = nil

        // The usage comes first, because a node that reads of a quota in the summaries looks there for who used it up.
        var losses = TrafficRecorder.Losses()
        for (hour, counts) in notes.usage.sorted(by: { $0.key.day.number < $1.key.day.number }) {
            losses.usage += await write(counts, of: hour)
        }
        _ = await append(summaries, to: .summaries)
        losses.calls += await append(notes.failed, to: .failed)
        losses.calls += await append(notes.succeeded, to: .succeeded)
        await write(notes.sightings)

        recorder.currentLosses.withLock { total in
            total.calls += losses.calls
            total.usage += losses.usage
        }
        updateOutage()
        return summaries
    }

    /// Returns the number of requests that were dropped.
    private mutating func write(_ counts: [UsageKey: UsageCounts], of hour: BeijingDay.Hour) async -> Int {
        if ledger.day != hour.day {
            ledger = UsageLedger(day: hour.day, store: store, keyring: keyring)
        }
        let rows = ledger.enter(counts, hour: hour.number)
        let isWritten = await attempt { writer throws(StoreError) in try await writer.ledger.write(rows) }
        return isWritten ? 0 : counts.values.reduce(0) { $0 + $1.calls }
    }

    /// Returns the number of calls that were dropped.
    private mutating func append(_ calls: [CallRecord], to log: TrafficLog) async -> Int {
        var droppedCount = 0
        for batch in calls.chunks {
            let isWritten = await attempt { writer throws(StoreError) in
                let text = writer.keyring.encryptTable(batch.map(\.fields), context: log.context)
                try await writer.store.append(text, count: batch.count, to: log)
            }
            droppedCount += isWritten ? 0 : batch.count
        }
        return droppedCount
    }

    private mutating func write(_ sightings: [[UInt8]: [Sighting]]) async {
        unwrittenSightings.merge(sightings) { Sighting.latest(of: $1 + $0) }
        guard !unwrittenSightings.isEmpty else { return }
        _ = await attempt { writer throws(StoreError) in
            try await SightingBook(store: writer.store, keyring: writer.keyring).merge(&writer.unwrittenSightings)
        }
    }

    /// Runs a write unless one has failed in this round, so that a store that is away costs only one timeout.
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

    private mutating func updateOutage() {
        guard hasTried else { return }
        guard let failure else {
            if outage != nil {
                logger.log(.recordingAgain)
            }
            outage = nil
            return
        }
        if outage == nil {
            logger.log(.callsUnrecorded(on: nil, because: failure))
        }
        outage = Outage(start: outage?.start ?? .now, error: failure)
    }
}
