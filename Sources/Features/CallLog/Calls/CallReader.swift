import Basics
import FoundationEssentials
import KeeperCore
import Storage
import Threads

/// Caches the call log while it is being viewed, so that each query fetches only new entries from the store.
actor CallReader {
    /// The cached copy of one log, oldest call first.
    private struct Copy {
        var tail: LogTail
        var calls: [CallRecord] = []
    }

    /// How long to keep an unused copy, which can take about 4 MB.
    private static let idleTime = Duration.seconds(60)
    private static let maxInternedNames = 2000

    private let store: any TrafficStore
    private let keyring: Keyring
    private var copies: [TrafficLog: Copy] = [:]
    /// Interns names and paths, so that the cached calls share their memory.
    private var names: Set<String> = []
    private let reads = SharedReads<TrafficLog, Result<[CallRecord], StoreError>>(lifetime: .milliseconds(500))
    private var lastQueriedAt = ContinuousClock.now

    init(store: any TrafficStore, keyring: Keyring) {
        self.store = store
        self.keyring = keyring
    }

    func read() async throws(StoreError) -> RecentCalls {
        lastQueriedAt = .now
        let succeeded = try await reads.value(for: .succeeded) { await self.catchUp(with: .succeeded) }.get()
        let failed = try await reads.value(for: .failed) { await self.catchUp(with: .failed) }.get()
        return RecentCalls(succeeded: succeeded, failed: failed)
    }

    func evictIfUnused() async {
        await reads.removeStale()
        guard .now - lastQueriedAt > Self.idleTime else { return }
        copies = [:]
        names = []
    }

    /// Removes the copy from the dictionary while updating it, to avoid a copy-on-write for each change.
    private func catchUp(with log: TrafficLog) async -> Result<[CallRecord], StoreError> {
        var copy = copies.removeValue(forKey: log) ?? Copy(tail: LogTail(log, store: store, keyring: keyring))
        defer { copies[log] = copy }
        for _ in 1...LogTail.maxSteps {
            do {
                let step = try await copy.tail.next()
                if step.hasRestarted {
                    copy.calls = []
                }
                add(step.calls, to: &copy.calls)
                guard step.hasMore else { break }
            } catch {
                return .failure(error)
            }
        }
        return .success(copy.calls)
    }

    private func add(_ newCalls: [CallRecord], to calls: inout [CallRecord]) {
        guard !newCalls.isEmpty else { return }
        let excess = calls.count + newCalls.count - TrafficLog.capacity
        calls.removeFirst(min(max(excess, 0), calls.count))
        for var call in newCalls {
            call.node = intern(call.node)
            call.client = intern(call.client)
            call.address = intern(call.address)
            call.app = intern(call.app)
            call.path = intern(call.path)
            // Each node writes its own batches, so a call may belong slightly before the end.
            let previous = calls.lastIndex { $0.at <= call.at } ?? -1
            calls.insert(call, at: previous + 1)
        }
    }

    private func intern(_ name: String) -> String {
        if names.count >= Self.maxInternedNames {
            names = []
        }
        return names.insert(name).memberAfterInsert
    }
}
