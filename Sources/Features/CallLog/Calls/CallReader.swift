import KeeperCore

/// Caches the call log while it is being viewed, so that each query fetches only new entries from the store.
actor CallReader {
    /// The cached copy of one log, oldest call first.
    private struct Copy {
        var tail: LogTail
        var calls: [CallRecord] = []
    }

    private static let freshness = Duration.milliseconds(500)
    /// A full copy takes about 4 MB, so it is dropped after this long without a query.
    private static let idleTime = Duration.seconds(60)
    private static let maxSharedNames = 2000

    private let store: any TrafficStore
    private let seal: TrafficSeal
    private var copies: [TrafficLog: Copy] = [:]
    /// Interns names and paths, so that the cached calls share their memory.
    private var names: Set<String> = []
    /// The update in progress, which concurrent readers share.
    private var update: Task<StoreError?, Never>?
    /// When the last successful update started.
    private var updatedAt = ContinuousClock.now - idleTime

    init(store: any TrafficStore, seal: TrafficSeal) {
        self.store = store
        self.seal = seal
    }

    func read() async throws(StoreError) -> RecentCalls {
        if .now - updatedAt > Self.freshness {
            // The task always finishes, because each of its steps has a timeout.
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

    /// Removes the copy from the dictionary while updating it, to avoid a copy-on-write for each change.
    private func catchUp(with log: TrafficLog) async throws(StoreError) {
        var copy = copies.removeValue(forKey: log) ?? Copy(tail: LogTail(log, store: store, seal: seal))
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
            // Each node writes its own batches, so a call may belong slightly before the end.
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
