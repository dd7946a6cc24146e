import Basics
import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore
package import KeeperStore
import Synchronization
import Threads

/// Manages a node's `Registry`: commits local changes, applies remote ones, and reports each new directory.
///
/// It runs one job at a time, in order of arrival. Token requests never wait for it.
package final class Registrar: Sendable {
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
    private static let startupRetries = 2
    private static let retryPause = Duration.milliseconds(20)

    /// `run` moves the replica out of here.
    private let unstartedReplica: Mutex<Replica?>
    private let published: PublishedState
    private let auditQueue = AuditQueue()
    /// This queue is bounded by the server, which limits the number of concurrent changes.
    private let jobs = AsyncStream<Job>.makeStream()

    /// Merges the store's entries into the node's local copy.
    ///
    /// If the store is unavailable, the node starts with only its local copy.
    ///
    /// - Parameters:
    ///   - file: The node's configuration.
    ///   - saved: The local copy.
    ///   - log: The cluster's log, or nil for a single node.
    package init(file: Configuration, saved: SavedRegistry, log: RegistryLog?) async {
        var replica = Replica(file: file, saved: saved, log: log)
        await replica.catchUp(isPoll: true)
        // Retry, because a busy machine can time out here, and the node would then briefly accept a revoked key.
        for _ in 0..<Self.startupRetries {
            if replica.state.storeError == nil { break }
            // Wait first, because the link returns the same error if it is used right after a failure.
            _ = await Task.pause(for: Self.pollPeriod)
            await replica.catchUp(isPoll: true)
        }
        await replica.applyFile(replacing: saved.callbackKeys)
        // Detect an unwritable state directory at startup, not when the operator urgently needs to revoke a key.
        if replica.state.directory.configuration.hasAdmin {
            try? await replica.requireDisk()
        }

        published = replica.published
        published.set(replica.state)
        unstartedReplica = Mutex(replica)
    }

    package var state: State { published.state }

    /// Unlike `state`, these are never older than the directory that is in effect.
    package var tenures: Tenures { published.tenures }

    /// Runs until the task is cancelled, and has the node apply each new directory.
    ///
    /// Call this only once.
    package func run(on node: some DirectoryApplier) async {
        guard var replica = unstartedReplica.withLock({ $0.take() }) else { return }
        replica.node = node

        await withDiscardingTaskGroup { group in
            group.addTask {
                while await Task.pause(untilNext: Self.pollPeriod) {
                    await self.enqueue { await $0.catchUp(isPoll: true) }
                }
            }
            group.addTask {
                for await _ in self.auditQueue.arrivals {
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
        await enqueue { await $0.catchUp() }
    }

    /// Applies a peer's `Registry.records(missingFrom:)`.
    package func merge(records: [[UInt8]]) async {
        let entries = state.registry.unknownEntries(in: records)
        guard !entries.isEmpty else { return }
        await enqueue { await $0.adopt(entries) }
    }

    /// Ends a console session, and returns the header of its entry, or nil if the registrar has stopped.
    package func end(_ session: ConsoleSession) async -> RegistryEntry.Header? {
        await enqueue { replica in
            let entry = replica.state.registry.entry(
                ending: session,
                unixMilliseconds: Date.now.unixMilliseconds,
                versionID: .random(in: 0 ... .max)
            )
            await replica.adopt([entry])
            return entry.header
        }
    }

    /// Adds a record to the audit trail in the background, together with any others that are waiting.
    package func addToAuditTrail(_ record: HistoryEntry) {
        auditQueue.append(record)
    }

    /// Waits until the replica has tried to save the records from `addToAuditTrail`, or until the task is cancelled.
    ///
    /// Unlike `saveRecords`, this queues no job, so a disk that hangs neither traps nor piles up its callers.
    package func waitForRecords() async {
        while !auditQueue.records.isEmpty {
            guard await Task.pause(for: Self.retryPause) else { return }
        }
    }

    /// Saves the records from `addToAuditTrail` now.
    package func saveRecords() async {
        await enqueue { replica in
            let records = self.auditQueue.records
            await replica.adopt(replica.state.registry.entries(recording: records, versionID: .random(in: 0 ... .max)))
            self.auditQueue.removeFirst(records.count)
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
        try await retrying { replica throws(ChangeRejection) in try await replica.make(request, isPreview: true) }
    }

    /// Makes a change, or throws within about ten seconds.
    package func commit(_ request: ChangeRequest) async throws(ChangeRejection) -> Commit {
        try await retrying { replica throws(ChangeRejection) -> Commit? in
            guard let change = try await replica.make(request, isPreview: false) else { return nil }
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
                    await replica.catchUp()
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
                self.published.set(replica.state)
                continuation.resume(returning: value)
            }
            if case .terminated = queued {
                continuation.resume(returning: nil)
            }
        }
    }
}
