import KeeperCore
import KeeperStore

/// Keeps a copy of the call log while somebody is looking at it, so that each question costs the store only the news.
actor CallReader {
    /// The copy of one log, oldest call first.
    private struct Copy {
        var tail: LogTail
        var calls: [CallRecord] = []
    }

    private static let freshness = Duration.milliseconds(500)
    /// A full copy takes about 4 MB, so it is dropped when nobody has asked for this long.
    private static let idleTime = Duration.seconds(60)
    private static let maxSharedNames = 2000

    private let store: any TrafficStore
    private let keyring: Keyring
    private var copies: [TrafficLog: Copy] = [:]
    /// Lets the calls in the copies share the memory of their names and paths.
    private var names: Set<String> = []
    /// The update that is under way, which all who ask meanwhile share.
    private var update: Task<StoreError?, Never>?
    /// When the last update that succeeded began.
    private var updatedAt = ContinuousClock.now - idleTime

    init(store: any TrafficStore, keyring: Keyring) {
        self.store = store
        self.keyring = keyring
    }

    func read() async throws(StoreError) -> RecentCalls {
        if .now - updatedAt > Self.freshness {
            // The task ends by itself, as each of its steps has a time limit.
            let update = update ?? Task { await updateCopies() }
            self.update = update
            if let error = await update.value { throw error }
        }
        return RecentCalls(succeeded: copies[.succeeded]?.calls ?? [], failed: copies[.failed]?.calls ?? [])
    }

    func forgetIfUnused() {
        guard update == nil, .now - updatedAt > Self.idleTime else { return }
        copies = [:]
        names = []
    }

    private func updateCopies() async -> StoreError? {
        defer { update = nil }
        let start = ContinuousClock.now
        do {
            try await catchUp(with: .succeeded)
            try await catchUp(with: .failed)
        } catch {
            return error
        }
        updatedAt = start
        return nil
    }

    /// The copy is taken out while it changes, or each change would duplicate it.
    private func catchUp(with log: TrafficLog) async throws(StoreError) {
        var copy = copies.removeValue(forKey: log) ?? Copy(tail: LogTail(log, store: store, keyring: keyring))
        defer { copies[log] = copy }
        for _ in 1...LogTail.maxSteps {
            let step = try await copy.tail.next()
            if step.hasRestarted {
                copy.calls = []
            }
            add(step.calls, to: &copy.calls)
            guard step.hasMore else { return }
        }
    }

    private func add(_ news: [CallRecord], to calls: inout [CallRecord]) {
        guard !news.isEmpty else { return }
        let excess = calls.count + news.count - TrafficLog.capacity
        calls.removeFirst(min(max(excess, 0), calls.count))
        for var call in news {
            call.node = shared(call.node)
            call.client = shared(call.client)
            call.app = shared(call.app)
            call.path = shared(call.path)
            // The nodes write in turns, so a call may belong a little before the end.
            let previous = calls.lastIndex { $0.at <= call.at } ?? -1
            calls.insert(call, at: previous + 1)
        }
    }

    private func shared(_ name: String) -> String {
        if names.count >= Self.maxSharedNames {
            names = []
        }
        return names.insert(name).memberAfterInsert
    }
}
