import KeeperCore
import KeeperStore
import Synchronization
import Threads

/// Wraps the shared store for one node, recording its commands and injecting failures.
final class SpyStore: Store {
    struct State {
        var isDown = false
        /// Makes the next append time out after it has been applied.
        var failsNextAppend = false
        var failsNextMirror = false
        /// While this is true, history reads don't return.
        var holdsHistoryReads = false
        var historyReads = 0
        /// Runs just before a `begin` command reaches the store.
        var onBegin: (@Sendable () async -> Void)?
        /// The credentials written by `store` commands.
        var storedCredentials: [Credential] = []
        /// The mirrored tokens, indexed by Redis key.
        var mirrors: [String: Token] = [:]
    }

    let hints: AsyncStream<Void>
    private let store: any Store
    private let lockedState = Mutex(State())

    init(_ store: any Store, hints: AsyncStream<Void>) {
        self.store = store
        self.hints = hints
    }

    var state: State { lockedState.withLock { $0 } }

    func update(_ change: (inout State) -> Void) {
        lockedState.withLock { change(&$0) }
    }

    func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> StoreReply {
        if state.isDown { throw .timedOut }

        if case .begin = command {
            await state.onBegin?()
        }
        if case .store(let result) = command {
            update { $0.storedCredentials.append(result.credential) }
        }
        return try await store.perform(command, before: deadline)
    }

    func append(
        _ entry: [UInt8],
        to list: HistoryList,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) {
        if state.isDown { throw .timedOut }
        try await store.append(entry, to: list, before: deadline)

        if state.failsNextAppend {
            update { $0.failsNextAppend = false }
            throw .timedOut
        }
    }

    func history(
        _ list: HistoryList,
        limit: Int,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> [[UInt8]] {
        update { $0.historyReads += 1 }
        while state.holdsHistoryReads {
            guard await Task.pause(for: .milliseconds(5)) else { throw .timedOut }
        }
        return try await store.history(list, limit: limit, before: deadline)
    }

    func mirror(_ mirrors: [TokenMirror], before _: ContinuousClock.Instant) throws(StoreError) {
        if state.failsNextMirror {
            update { $0.failsNextMirror = false }
            throw .timedOut
        }
        for mirror in mirrors {
            for key in mirror.keys {
                update { $0.mirrors[key.name] = mirror.token }
            }
        }
    }

    func withdrawMirrors(before _: ContinuousClock.Instant, where _: MirrorFilter) {}

    /// Does nothing, because `TestCluster` manages the shared store.
    func run() {}
}
