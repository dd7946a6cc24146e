package import Basics
import FoundationEssentials
package import KeeperCore
import KeeperMessages
package import Logging

/// The store of a single node without Redis: a `MemoryStore` whose records and history are kept in one sealed file.
///
/// A record is on disk before any reply shows it. The lease is not saved, and ticks never wait for the disk.
package actor FileStore: Store {
    private typealias Save = Task<StoreError?, Never>

    /// See `Store`.
    package nonisolated let hints: AsyncStream<Void>
    /// What a single node has in place of `cluster.secret`.
    package nonisolated var secret: Secret { file.secret }

    private let hint: AsyncStream<Void>.Continuation
    private let file: StateFile
    private var memory: MemoryStore
    private var history: [HistoryList: [Data]]
    private var saved: StateFile.Contents
    private var lastSave: Save?
    /// Whether `lastSave` has yet to start, so that further changes can join it.
    private var isSaveQueued = false
    private var isClosed = false

    /// The store's own thread, so that a tick never queues behind HTTP requests.
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        // SAFETY: that executor lasts as long as the process.
        unsafe StoreActor.shared.unownedExecutor
    }

    /// The secret that a single node has left in `folder`; nil if there is none or it cannot be read.
    package static func secret(in folder: String) -> Secret? { try? StateFile.secret(in: folder) }

    /// Locks `folder` and reads the files `state` and `secret` in it, creating whatever is missing.
    ///
    /// A damaged state file counts as empty.
    package init(folder: String, logger: Logger) throws(StoreError) {
        let file = try StateFile(folder: folder)
        let found = try file.read()
        if found == nil { logger.log(.stateDamaged(path: folder)) }
        let contents = found ?? StateFile.Contents()
        (self.file, saved, history) = (file, contents, contents.history)
        memory = MemoryStore(server: .random(in: 1 ... .max), records: contents.records)
        (hints, hint) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// See `Store`.
    package func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> StoreReply {
        let now = Instant(.milliseconds(Int64(Date.now.timeIntervalSince1970 * 1000)))
        let outcome = memory.perform(command, at: now)
        var reply = outcome.reply
        switch command {
        case .tick(let tick): reply.records = tick.reads.map { saved.records[$0] }
        case .release: break
        case .begin, .store, .finish, .put: try await save(before: deadline)
        }
        if outcome.hasChanged { hint.yield() }
        return reply
    }

    /// Returns without waiting for the disk.
    package func append(_ entry: [UInt8], to list: HistoryList, before deadline: ContinuousClock.Instant) {
        guard entry.count <= HistoryList.longestEntry, !isClosed else { return }
        history[list] = [Data(entry)] + history[list, default: []].prefix(list.capacity - 1)
        queueSave()
    }

    /// See `Store`.
    package func history(_ list: HistoryList, limit: Int, before deadline: ContinuousClock.Instant) -> [[UInt8]] {
        history[list, default: []].prefix(max(limit, 0)).map(Array.init)
    }

    /// Does nothing: mirrors need Redis.
    package func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) {}

    /// See `Store`.
    package func run() async {
        while !Task.isCancelled { try? await Task.sleep(for: Schedule.day) }
        await close()
    }

    /// Finishes writing and unlocks the file; only needed if `run()` is never called.
    package func close() async {
        isClosed = true
        _ = await lastSave?.value
        file.unlock()
        hint.finish()
    }

    private func save(before deadline: Deadline) async throws(StoreError) {
        guard !isClosed else { throw .closed }
        queueSave()
        guard let lastSave, let outcome = await lastSave.value(before: deadline) else { throw .timedOut }
        if let failure = outcome { throw failure }
    }

    private func queueSave() {
        guard !isSaveQueued else { return }
        isSaveQueued = true
        lastSave = Task { [previous = lastSave] in
            let previousFailure = await previous?.value
            return Task.isCancelled ? previousFailure : await write()
        }
    }

    private func write() async -> StoreError? {
        isSaveQueued = false
        let contents = StateFile.Contents(records: memory.records, history: history)
        guard let failure = await file.write(contents) else {
            saved = contents
            return nil
        }
        // As in Redis, a refused command changes nothing. The queued ones built on it, so they fail too.
        memory.records = saved.records
        lastSave?.cancel()
        isSaveQueued = false
        return failure
    }
}
