import Basics
import KeeperRegistry
import KeeperStore
import Localization
import Logging
import Storage

/// Adds this node's entries to the cluster's history in the background.
///
/// While the store is unavailable, entries wait in bounded queues that drop the oldest entry when full. Each list has
/// its own queue, so that frequent rotations cannot push out the rarer leadership changes.
struct HistoryWriter: Sendable {
    private static let timeout = Duration.seconds(2)
    private static let retryPause = Duration.seconds(1)

    private let store: any Store
    private let registrar: Registrar
    private let logger: Logger
    private let terms = AsyncStream<HistoryEntry>.makeStream(bufferingPolicy: .bufferingNewest(200))
    private let rotations = AsyncStream<HistoryEntry>.makeStream(bufferingPolicy: .bufferingNewest(1000))
    /// Ends when `run` returns.
    private let completion = AsyncStream<Void>.makeStream()

    init(store: any Store, registrar: Registrar, logger: Logger) {
        self.store = store
        self.registrar = registrar
        self.logger = logger
    }

    /// Queues an entry and returns immediately.
    func append(_ entry: HistoryEntry) {
        if entry.isAudited {
            registrar.addToAuditTrail(entry)
        } else if entry.app == nil {
            terms.continuation.yield(entry)
        } else {
            rotations.continuation.yield(entry)
        }
    }

    /// Writes entries until `flush` has closed the queues and they are empty, or until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await drain(terms.stream, into: .terms) }
            group.addTask { await drain(rotations.stream, into: .rotations) }
        }
        completion.continuation.finish()
    }

    /// Closes the queues, and waits until `run` has emptied them.
    func flush() async {
        terms.continuation.finish()
        rotations.continuation.finish()
        await registrar.saveRecords()
        for await _ in completion.stream {}
    }

    private func drain(_ queue: AsyncStream<HistoryEntry>, into list: HistoryList) async {
        for await entry in queue {
            await write(entry, to: list)
        }
    }

    /// Retries until the store accepts the entry, and logs only the first failure.
    private func write(_ entry: HistoryEntry, to list: HistoryList) async {
        let json = JSON.encode(entry)
        var hasWarned = false

        while !Task.isCancelled {
            do {
                try await store.append(json, to: list, before: .now + Self.timeout)
                return
            } catch {
                if !hasWarned {
                    logger.log(.historyWriteFailed(cause: error.message))
                    hasWarned = true
                }
                try? await Task.sleep(for: Self.retryPause)
            }
        }
    }
}
