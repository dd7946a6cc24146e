import Basics
import FoundationEssentials
import KeeperCore
import KeeperStore
import Threads

/// Keeps a copy of the call log while somebody is looking at it, so that each question costs the store only the news.
actor CallReader {
    /// The copy of one log, oldest call first.
    private struct Copy {
        var tail: LogTail
        var calls: [CallRecord] = []
    }

    /// A full copy takes about 4 MB, so it is dropped when nobody has asked for this long.
    private static let idleTime = Duration.seconds(60)
    private static let maxSharedNames = 2000

    private let store: any TrafficStore
    private let keyring: Keyring
    private var copies: [TrafficLog: Copy] = [:]
    /// Lets the calls in the copies share the memory of their names and paths.
    private var names: Set<String> = []
    private let reads = SharedReads<TrafficLog, Result<[CallRecord], StoreError>>(lifetime: .milliseconds(500))
    private var lastAskedAt = ContinuousClock.now

    init(store: any TrafficStore, keyring: Keyring) {
        self.store = store
        self.keyring = keyring
    }

    func read() async throws(StoreError) -> RecentCalls {
        lastAskedAt = .now
        let succeeded = try await reads.value(for: .succeeded) { await self.catchUp(with: .succeeded) }.get()
        let failed = try await reads.value(for: .failed) { await self.catchUp(with: .failed) }.get()
        return RecentCalls(succeeded: succeeded, failed: failed)
    }

    func forgetIfUnused() async {
        await reads.removeStale()
        guard .now - lastAskedAt > Self.idleTime else { return }
        copies = [:]
        names = []
    }

    /// The copy is taken out while it changes, or each change would duplicate it.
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
