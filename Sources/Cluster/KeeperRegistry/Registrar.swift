package import KeeperConfiguration
package import KeeperCore
package import KeeperStore
import Synchronization
import Threads

/// Keeps a node's `Registry`: takes changes, follows those of other nodes, and says when the directory has changed.
///
/// It does one thing at a time, in the order of arrival. Requests for tokens never wait for it.
package final class Registrar: Sendable {
    package struct State: Sendable {
        package internal(set) var registry: Registry
        /// What the registry and the file define together.
        package private(set) var directory: Directory
        /// What is wrong with the entries themselves.
        package private(set) var entryFailures: [RegistryFailure]
        /// Why the last exchange with the store failed.
        package internal(set) var storeError: StoreError?
        /// Why the last attempt to write in `node.state` failed.
        package internal(set) var diskError: StoreError?

        package init(registry: Registry) {
            self.registry = registry
            directory = registry.makeDirectory()
            entryFailures = registry.failures
        }

        /// Whether a change is likely to succeed at this node.
        package var acceptsChanges: Bool { storeError == nil && diskError == nil }

        mutating func rebuild() {
            directory = registry.makeDirectory()
            entryFailures = registry.failures
        }
    }

    package struct Update: Sendable {
        package let directory: Directory
        /// The apps that were added, edited or removed; nil after a reload, which may have changed any.
        package let changedApps: Set<AppID>?
    }

    /// A change that is in the store, on this node's disk, and in force here.
    package struct Commit: Sendable {
        package let change: Change
        /// As it was right after the change.
        package let state: State
    }

    private typealias Job = @Sendable (inout Replica) async -> Void

    /// How soon a node notices a change that it was not told of, or a loss of data.
    static let pollPeriod = Duration.milliseconds(250)
    /// How long a change may wait for its turn, and for the store to settle.
    private static let commitTimeout = Duration.seconds(8)
    private static let catchUpTimeout = Duration.seconds(2)
    private static let retriesAtStart = 2
    private static let retryPause = Duration.milliseconds(20)

    /// `run` moves the replica out of here.
    private let unstartedReplica: Mutex<Replica?>
    private let latestState: Mutex<State>
    /// The server bounds this queue, because it admits only so many changes at a time.
    private let jobs = AsyncStream<Job>.makeStream()

    /// Reads the node's copy and merges what the store has, or goes on without that if the store fails.
    ///
    /// - Parameters:
    ///   - file: The node's configuration.
    ///   - copy: Where the node keeps its entries.
    ///   - log: Nil for a single node.
    package init(file: Configuration, copy: RegistryFile, log: RegistryLog?) async throws(RegistryFile.Unusable) {
        var replica = try Replica(file: file, copy: copy, log: log)
        await replica.synchronize()
        // A busy machine can fail to connect or to read in time, and would then accept a revoked key for a moment.
        for _ in 0..<Self.retriesAtStart {
            if replica.state.storeError == nil { break }
            // Right after a failure, the link would only repeat its error.
            _ = await Task.pause(for: Self.pollPeriod)
            await replica.synchronize()
        }
        // The operator should learn of a folder that is not writable before the night when a key has to be revoked.
        if replica.state.directory.configuration.clients.contains(where: { $0.can(.admin) }) {
            try? await replica.checkDisk()
        }

        latestState = Mutex(replica.state)
        unstartedReplica = Mutex(replica)
    }

    package var state: State { latestState.withLock { $0 } }

    /// Runs until the task is cancelled; call it once.
    ///
    /// A change is in force when `apply` returns.
    package func run(apply: @escaping @Sendable (Update) async -> Void) async {
        guard var replica = unstartedReplica.withLock({ $0.take() }) else { return }
        replica.apply = apply

        await withDiscardingTaskGroup { group in
            group.addTask {
                while await Task.pause(for: Self.pollPeriod) {
                    await self.synchronize()
                }
            }
            for await job in jobs.stream {
                await job(&replica)
            }
        }
    }

    /// Takes over the changes that the store has by now.
    package func synchronize() async {
        await inTurn { await $0.synchronize() }
    }

    /// Replaces the apps and clients of the file.
    package func reload(_ file: Configuration) async {
        await inTurn { await $0.reload(file) }
    }

    /// What `commit` would do now.
    package func preview(_ request: ChangeRequest) async throws(ChangeRefusal) -> Change {
        try await retrying { replica throws(ChangeRefusal) in try await replica.plan(request) }
    }

    /// Makes a change, or finds out within about ten seconds why it cannot.
    package func commit(_ request: ChangeRequest) async throws(ChangeRefusal) -> Commit {
        try await retrying { replica throws(ChangeRefusal) -> Commit? in
            guard let change = try await replica.commit(request) else { return nil }
            return Commit(change: change, state: replica.state)
        }
    }

    /// Returns whether this node has applied another node's entry, after looking for it for up to two seconds.
    package func catchUp(with header: RegistryEntry.Header) async -> Bool {
        let deadline = ContinuousClock.now + Self.catchUpTimeout
        repeat {
            await inTurn { replica in
                if !replica.state.registry.includes(header), .now < deadline {
                    await replica.synchronize()
                }
            }
            if state.registry.includes(header) { return true }
            guard .now < deadline else { return false }
        } while await Task.pause(for: Self.retryPause)
        return false
    }

    // MARK: Taking turns

    /// Repeats the work while it returns nil, for `commitTimeout` at most.
    private func retrying<Value: Sendable>(
        _ work: @escaping @Sendable (inout Replica) async throws(ChangeRefusal) -> Value?
    ) async throws(ChangeRefusal) -> Value {
        let deadline = ContinuousClock.now + Self.commitTimeout
        repeat {
            if let value = try await inTurn(before: deadline, work) { return value }
        } while await Task.pause(for: Self.retryPause)
        throw .storeUnavailable(.timedOut)
    }

    /// Does the work unless the deadline has passed when its turn comes.
    private func inTurn<Value: Sendable>(
        before deadline: ContinuousClock.Instant,
        _ work: @escaping @Sendable (inout Replica) async throws(ChangeRefusal) -> Value
    ) async throws(ChangeRefusal) -> Value {
        let result = await inTurn { replica -> Result<Value, ChangeRefusal> in
            guard .now < deadline else { return .failure(.storeUnavailable(replica.state.storeError ?? .timedOut)) }
            do throws(ChangeRefusal) {
                return .success(try await work(&replica))
            } catch {
                return .failure(error)
            }
        }
        guard let result else { throw .storeUnavailable(.unreachable(.closed)) }
        return try result.get()
    }

    /// Nil if the registrar has stopped; cancellation is ignored, so that a change is never made without a record.
    @discardableResult
    private func inTurn<Value: Sendable>(_ work: @escaping @Sendable (inout Replica) async -> Value) async -> Value? {
        await withCheckedContinuation { continuation in
            let queued = jobs.continuation.yield { replica in
                let value = await work(&replica)
                self.latestState.withLock { [state = replica.state] in $0 = state }
                continuation.resume(returning: value)
            }
            if case .terminated = queued {
                continuation.resume(returning: nil)
            }
        }
    }
}
