import Basics
import KeeperCore
import KeeperMessages
import KeeperStore
import Logging
import Synchronization

/// Writes this node's entries to the cluster's history in the background, and reads those of all nodes.
///
/// While the store is down, entries wait in two bounded queues that drop their oldest.
final class HistoryLog: Sendable {
    private static let timeout = Duration.seconds(2)
    private static let retryPause = Duration.seconds(1)
    private static let cacheLife = Duration.seconds(1)

    private let store: any Store
    private let logger: Logger
    private let terms = AsyncStream<HistoryEntry>.makeStream(bufferingPolicy: .bufferingNewest(200))
    private let rotations = AsyncStream<HistoryEntry>.makeStream(bufferingPolicy: .bufferingNewest(1000))
    private let drained = AsyncStream<Void>.makeStream()
    /// Recent reads by their length; there are only two lengths, so any number of askers cost two reads a second.
    private let cache = Mutex<[Int: (read: Task<Result<History, StoreError>, Never>, at: ContinuousClock.Instant)]>([:])

    init(store: any Store, logger: Logger) { (self.store, self.logger) = (store, logger) }

    func append(_ entry: HistoryEntry) { (entry.app == nil ? terms : rotations).continuation.yield(entry) }

    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { for await entry in self.terms.stream { await self.write(entry, to: .terms) } }
            for await entry in rotations.stream { await write(entry, to: .rotations) }
        }
        drained.continuation.finish()
    }

    /// Closes the queues and waits until `run` has emptied them.
    func flush() async {
        terms.continuation.finish()
        rotations.continuation.finish()
        for await _ in drained.stream {}
    }

    func read(of app: AppID?, most: Int) async throws(StoreError) -> History {
        let limit = (app == nil && most <= HistoryList.terms.capacity ? HistoryList.terms : .rotations).capacity
        let read = cache.withLock { cache in
            if let cached = cache[limit], .now < cached.at + Self.cacheLife { return cached.read }
            let read = Task { await self.load(limit: limit) }
            cache[limit] = (read, .now)
            return read
        }
        let all = try await read.value.get()
        let rotations = all.rotations.filter { app == nil || $0.app?.app == app }
        return (terms: Array(all.terms.prefix(most)), rotations: Array(rotations.prefix(most)))
    }

    private func write(_ entry: HistoryEntry, to list: HistoryList) async {
        let bytes = JSON.encode(entry)
        var hasWarned = false
        while !Task.isCancelled {
            do {
                return try await store.append(bytes, to: list, before: .now + Self.timeout)
            } catch {
                if !hasWarned { logger.log(.historyUnwritten(cause: error.message)) }
                hasWarned = true
                try? await Task.sleep(for: Self.retryPause)
            }
        }
    }

    private func load(limit: Int) async -> Result<History, StoreError> {
        func entries(_ list: HistoryList) async throws(StoreError) -> [HistoryEntry] {
            // A write that timed out and was retried may be there twice.
            var seen: Set<[UInt8]> = []
            return try await store.history(list, limit: min(limit, list.capacity), before: .now + Self.timeout)
                .filter { seen.insert($0).inserted }
                .compactMap { try? JSON.decode(HistoryEntry.self, from: $0) }
                .sorted { $0.atMs > $1.atMs }
        }
        do {
            return .success((terms: try await entries(.terms), rotations: try await entries(.rotations)))
        } catch {
            return .failure(error)
        }
    }
}
