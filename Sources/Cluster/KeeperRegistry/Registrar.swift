package import KeeperConfiguration
package import KeeperCore
package import KeeperStore
import Synchronization
import Threads

/// Manages a node's `Registry`: commits local changes, applies remote ones, and reports each new directory.
///
/// It runs one job at a time, in order of arrival. Token requests never wait for it.
package final class Registrar: Sendable {
    package struct State: Sendable {
        package internal(set) var registry: Registry
        /// The combined apps and clients from the registry and the configuration file.
        package private(set) var directory: Directory
        /// Problems with the entries themselves.
        package private(set) var entryFailures: [RegistryFailure]
        /// Why the last exchange with the store failed.
        package internal(set) var storeError: StoreError?
        /// Why the last attempt to write to `node.state` failed.
        package internal(set) var diskError: StoreError?

        package init(registry: Registry) {
            self.registry = registry
            directory = registry.makeDirectory()
            entryFailures = registry.failures
        }

        /// Whether a change is likely to succeed on this node.
        package var acceptsChanges: Bool { storeError == nil && diskError == nil }
        /// Whether a change that only removes access is likely to succeed on this node.
        package var acceptsRevocations: Bool { diskError == nil && (storeError == nil || registry.hasSynchronized) }

        /// Whether the local copy has every entry.
        package var isOnDisk: Bool { diskError == nil && registry.hasSynchronized }

        mutating func rebuild() {
            directory = registry.makeDirectory()
            entryFailures = registry.failures
        }
    }

    package struct Update: Sendable {
        package let directory: Directory
        /// See `Registry.file`.
        package let file: Directory
        /// The apps that were added, edited or removed, or nil after a reload, which may have changed any app.
        package let changedApps: Set<AppID>?
        let tenures: Tenures
    }

    /// A change that is on this node's disk and in effect here.
    ///
    /// It is in the store too, unless it only removes access.
    package struct Commit: Sendable {
        package let change: Change
        /// The state right after the change.
        package let state: State
    }

    private typealias Job = @Sendable (inout Replica) async -> Void

    /// How often the store is polled.
    ///
    /// This bounds how long it takes to notice data loss or a missed change notification.
    static let pollPeriod = Duration.milliseconds(250)
    /// How long a change may wait for its turn, and for the store to settle.
    private static let commitTimeout = Duration.seconds(8)
    private static let catchUpTimeout = Duration.seconds(2)
    private static let maxPendingRecords = 2000
    private static let startupRetries = 2
    private static let retryPause = Duration.milliseconds(20)

    /// `run` moves the replica out of here.
    private let unstartedReplica: Mutex<Replica?>
    private let latestState: Mutex<State>
    private let latestTenures: Mutex<Tenures>
    /// The audit records that the replica has not finished adding.
    private let pendingRecords = Mutex<[HistoryEntry]>([])
    private let recordArrivals = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    private let repeats = Mutex(RepeatFilter())
    /// This queue is bounded by the server, which limits the number of concurrent changes.
    private let jobs = AsyncStream<Job>.makeStream()

    /// Reads the node's local copy and merges in the store's entries.
    ///
    /// If the store is unavailable, the node starts with only its local copy.
    ///
    /// - Parameters:
    ///   - file: The node's configuration.
    ///   - copy: Where the node keeps its entries.
    ///   - log: The cluster's log, or nil for a single node.
    package init(file: Configuration, copy: RegistryFile, log: RegistryLog?) async throws(RegistryFile.Unusable) {
        var replica = try Replica(file: file, copy: copy, log: log)
        await replica.synchronize()
        // Retry, because a busy machine can time out here, and the node would then briefly accept a revoked key.
        for _ in 0..<Self.startupRetries {
            if replica.state.storeError == nil { break }
            // Wait first, because the link returns the same error if it is used right after a failure.
            _ = await Task.pause(for: Self.pollPeriod)
            await replica.synchronize()
        }
        await replica.noticeFileChanges()
        // Detect an unwritable state directory at startup, not when the operator urgently needs to revoke a key.
        if replica.state.directory.configuration.hasAdmin {
            try? await replica.checkDisk()
        }

        latestState = Mutex(replica.state)
        latestTenures = Mutex(replica.state.registry.tenures)
        unstartedReplica = Mutex(replica)
    }

    package var state: State { latestState.withLock { $0 } }

    /// Unlike `state`, these are never older than the directory that is in effect.
    package var tenures: Tenures { latestTenures.withLock { $0 } }

    /// Runs until the task is cancelled.
    ///
    /// Call this only once.
    ///
    /// A change has taken effect when `apply` returns.
    package func run(apply: @escaping @Sendable (Update) async -> Void) async {
        guard var replica = unstartedReplica.withLock({ $0.take() }) else { return }
        replica.apply = { update in
            self.latestTenures.withLock { $0 = update.tenures }
            await apply(update)
        }

        await withDiscardingTaskGroup { group in
            group.addTask {
                while await Task.pause(untilNext: Self.pollPeriod) {
                    await self.synchronize()
                }
            }
            group.addTask {
                for await _ in self.recordArrivals.stream {
                    await self.saveRecords()
                }
            }
            for await job in jobs.stream {
                await job(&replica)
            }
        }
    }

    /// Leaves the local copy as one snapshot from now on, or returns why it could not.
    ///
    /// Call this just before `run` is cancelled.
    package func close() async -> StoreError? {
        await enqueue { await $0.close() } ?? nil
    }

    /// Applies the changes that are currently in the store.
    package func synchronize() async {
        await enqueue { await $0.synchronize() }
    }

    /// Applies a peer's `Registry.records(missingFrom:)`.
    package func merge(records: [[UInt8]]) async {
        let entries = state.registry.unknownEntries(in: records)
        guard !entries.isEmpty else { return }
        await enqueue { await $0.adopt(entries) }
    }

    /// Ends a console session, and returns the header of its entry, or nil if the registrar has stopped.
    package func end(_ session: ConsoleSession) async -> RegistryEntry.Header? {
        await enqueue { await $0.end(session) }
    }

    /// Adds a record to the audit trail in the background, together with any others that are waiting.
    package func audit(_ record: HistoryEntry) {
        guard repeats.withLock({ $0.admits(record) }) else { return }
        pendingRecords.withLock { records in
            guard records.count < Self.maxPendingRecords else { return }
            records.append(record)
        }
        recordArrivals.continuation.yield()
    }

    /// Waits until the replica has tried to save the records from `audit`, or until the task is cancelled.
    ///
    /// Unlike `saveRecords`, this queues no job, so a disk that hangs neither traps nor piles up its callers.
    package func waitForRecords() async {
        while pendingRecords.withLock({ !$0.isEmpty }) {
            guard await Task.pause(for: Self.retryPause) else { return }
        }
    }

    /// Saves the records from `audit` now.
    package func saveRecords() async {
        await enqueue { replica in
            let records = self.pendingRecords.withLock { $0 }
            await replica.audit(records)
            self.pendingRecords.withLock { $0.removeFirst(records.count) }
        }
    }

    /// Adds records that have a time of their own to the audit trail, unless it has them already.
    package func importRecords(_ records: [HistoryEntry]) async {
        guard !records.isEmpty else { return }
        let entries = records.map(RegistryEntry.init(importing:))
        await enqueue { await $0.adopt(entries) }
    }

    /// Replaces the apps and clients that come from the configuration file.
    ///
    /// - Parameters:
    ///   - file: The new configuration.
    ///   - records: See `importRecords`. They take effect together with the file.
    package func reload(_ file: Configuration, recording records: [HistoryEntry] = []) async {
        let entries = records.map(RegistryEntry.init(importing:))
        await enqueue { await $0.reload(file, with: entries) }
    }

    /// Returns the change that `commit` would make now, without making it.
    package func preview(_ request: ChangeRequest) async throws(ChangeRejection) -> Change {
        try await retrying { replica throws(ChangeRejection) in try await replica.plan(request) }
    }

    /// Makes a change, or throws within about ten seconds.
    package func commit(_ request: ChangeRequest) async throws(ChangeRejection) -> Commit {
        try await retrying { replica throws(ChangeRejection) -> Commit? in
            guard let change = try await replica.commit(request) else { return nil }
            return Commit(change: change, state: replica.state)
        }
    }

    /// Waits up to two seconds for another node's entry to arrive, and returns whether it did.
    package func catchUp(with header: RegistryEntry.Header) async -> Bool {
        let deadline = ContinuousClock.now + Self.catchUpTimeout
        repeat {
            await enqueue { replica in
                // A request to a store that is down would only hold up the entries that come from peers.
                let isWorthReading = replica.state.storeError == nil && !replica.state.registry.includes(header)
                if isWorthReading, .now < deadline {
                    await replica.synchronize()
                }
            }
            if state.registry.includes(header) { return true }
            guard .now < deadline else { return false }
        } while await Task.pause(for: Self.retryPause)
        return false
    }

    // MARK: The job queue

    /// Retries the work while it returns nil, for at most `commitTimeout`.
    private func retrying<Value: Sendable>(
        _ work: @escaping @Sendable (inout Replica) async throws(ChangeRejection) -> Value?
    ) async throws(ChangeRejection) -> Value {
        let deadline = ContinuousClock.now + Self.commitTimeout
        repeat {
            if let value = try await enqueue(before: deadline, work) { return value }
        } while await Task.pause(for: Self.retryPause)
        throw .storeUnavailable(.timedOut)
    }

    /// Queues the work, and skips it if the deadline has passed by the time its turn comes.
    private func enqueue<Value: Sendable>(
        before deadline: ContinuousClock.Instant,
        _ work: @escaping @Sendable (inout Replica) async throws(ChangeRejection) -> Value
    ) async throws(ChangeRejection) -> Value {
        let result = await enqueue { replica -> Result<Value, ChangeRejection> in
            guard .now < deadline else { return .failure(.storeUnavailable(replica.state.storeError ?? .timedOut)) }
            do throws(ChangeRejection) {
                return .success(try await work(&replica))
            } catch {
                return .failure(error)
            }
        }
        guard let result else { throw .storeUnavailable(.unreachable(.closed)) }
        return try result.get()
    }

    /// Queues the work and returns its result, or nil if the registrar has stopped.
    ///
    /// Cancellation is ignored, so that a change is never made without being recorded.
    @discardableResult
    private func enqueue<Value: Sendable>(_ work: @escaping @Sendable (inout Replica) async -> Value) async -> Value? {
        await withCheckedContinuation { continuation in
            let queued = jobs.continuation.yield { replica in
                let value = await work(&replica)
                self.latestState.withLock { [state = replica.state] in $0 = state }
                self.latestTenures.withLock { [tenures = replica.state.registry.tenures] in $0 = tenures }
                continuation.resume(returning: value)
            }
            if case .terminated = queued {
                continuation.resume(returning: nil)
            }
        }
    }
}
