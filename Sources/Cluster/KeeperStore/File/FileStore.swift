import Basics
import FoundationEssentials
package import KeeperCore
import Localization
package import Logging
import NIOCore
import Storage
import Threads

/// The single-node store: a `MemoryStore` that saves its records and history in one encrypted file.
///
/// A record is on disk before it appears in any reply. The lease is not saved, and ticks never wait for the disk.
package actor FileStore: Store {
    private typealias SaveOutcome = Result<Void, StoreError>

    /// The store has its own thread, so that a tick never queues behind HTTP requests.
    private static let thread = TaskThread()
    private static let reencryptionTimeout = Duration.seconds(10)
    private static let closeTimeout = Duration.seconds(3)

    package nonisolated let hints: AsyncStream<Void>

    private let hintContinuation: AsyncStream<Void>.Continuation
    private let file: StateFile
    private let logger: ThrottledLogger
    /// The lease and the records, including changes that have not reached the disk yet.
    private var memory: MemoryStore
    /// The records on disk, and the history up to the last write.
    private var saved: StateFile.Contents
    /// What the next save will write.
    private var unsaved: [StateFile.Entry] = []
    /// What the save in progress is writing.
    private var saving: [StateFile.Entry] = []
    /// The next save, which has not started yet.
    ///
    /// All changes made before the write starts are saved together.
    private var queuedSave: EventLoopPromise<SaveOutcome>?
    /// The task that writes the file, or nil while there is nothing to write.
    private var writer: Task<Void, Never>?
    private var isClosed = false

    /// Locks `folder` and reads the files `state` and `secret` in it, creating whatever is missing.
    ///
    /// A corrupt state file is treated as empty.
    ///
    /// - Throws: `rejected` if another process holds the lock, or a file cannot be read or created.
    package init(folder: String, logger: Logger) throws(StoreError) {
        let file = try StateFile(folder: folder)
        let found = try file.read()
        if found == nil {
            logger.log(.stateDamaged(path: folder))
        }
        let contents = found ?? StateFile.Contents()

        self.file = file
        self.logger = ThrottledLogger(logger)
        saved = contents
        memory = MemoryStore(server: .random(in: 1 ... .max), records: contents.records)

        let (stream, continuation) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        hints = stream
        hintContinuation = continuation
    }

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        // SAFETY: The thread and its executor last as long as the process.
        unsafe Self.thread.unownedExecutor
    }

    package nonisolated var secrets: NodeSecrets { file.secrets }

    /// Throws if `init` could not open the files in `folder`, but neither locks nor changes anything.
    package static func checkAccess(to folder: String) throws(StoreError) {
        try StateDirectory.checkLockFile(in: folder)
        _ = try NodeSecrets(in: folder)
        _ = try StateFile.readEncrypted(in: folder)
    }

    // MARK: Store

    package func perform(
        _ command: StoreCommand,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> StoreReply {
        let outcome = memory.perform(command, at: Instant(.milliseconds(Date.now.unixMilliseconds)))
        var reply = outcome.reply

        switch command {
        case .tick(let tick):
            // A tick must not return a record whose save can still fail.
            reply.records = tick.reads.map { saved.records[$0] }
        case .release:
            break
        case .begin(let begin):
            try await save(begin.credentialID, before: deadline)
        case .store(let store):
            try await save(store.credentialID, before: deadline)
        case .finish(let finish):
            try await save(finish.credentialID, before: deadline)
        case .put(let put):
            try await save(put.credentialID, before: deadline)
        }

        if outcome.hasChanged {
            hintContinuation.yield()
        }
        return reply
    }

    /// Returns without waiting for the disk.
    package func append(_ entry: [UInt8], to list: HistoryList, before deadline: ContinuousClock.Instant) {
        guard !isClosed, entry.count <= HistoryList.maxEntryBytes else { return }
        unsaved.append(.event(list, Data(entry)))
        queueSave()
    }

    package func history(_ list: HistoryList, limit: Int, before deadline: ContinuousClock.Instant) -> [[UInt8]] {
        guard limit > 0 else { return [] }
        var latest = StateFile.Contents(history: saved.history)
        latest.apply(saving + unsaved)
        return latest.history[list, default: []].prefix(limit).map(Array.init)
    }

    /// Does nothing, because mirrors need Redis.
    package func mirror(_ mirrors: [TokenMirror], before deadline: ContinuousClock.Instant) {}

    package func withdrawMirrors(before deadline: ContinuousClock.Instant, where isObsolete: MirrorFilter) {}

    package func run() async {
        await Task.waitForCancellation()

        // If the disk hangs, the process exits with the directory still locked. The kernel keeps that lock for as long
        // as a thread is stuck in a write, so the write cannot land on the next process's file.
        let closing = Self.thread.loop.makeFutureWithTask { await self.close() }
        if await closing.value(before: .now + Self.closeTimeout) == nil {
            logger.log(.stateNotClosed(path: file.folder))
        }
    }

    /// Finishes writing and unlocks the directory, however long the disk takes.
    ///
    /// You only need to call this if you never call `run()`.
    package func close() async {
        guard !isClosed else { return }
        isClosed = true
        await writer?.value
        // If this fails, the file is still complete.
        _ = await file.replace(with: saved)
        file.unlock()
        hintContinuation.finish()
    }

    // MARK: Saving

    /// Returns once the whole file is encrypted with the primary secret, which the first save ensures.
    package func reencrypt() async throws(StoreError) {
        try await save(before: .now + Self.reencryptionTimeout)
    }

    private func save(_ id: CredentialID, before deadline: ContinuousClock.Instant) async throws(StoreError) {
        if let record = memory.records[id], !isClosed {
            unsaved.append(.record(id, record))
        }
        try await save(before: deadline)
    }

    /// Returns once all changes so far are on disk.
    private func save(before deadline: ContinuousClock.Instant) async throws(StoreError) {
        guard !isClosed else { throw .closed }
        guard let outcome = await queueSave().value(before: deadline) else {
            logger.log(.diskSlow)
            throw .timedOut
        }
        try outcome.get()
    }

    @discardableResult
    private func queueSave() -> EventLoopFuture<SaveOutcome> {
        let save = queuedSave ?? Self.thread.loop.makePromise()
        queuedSave = save

        // One write serves many commands and must continue if one of them times out, so it runs in its own task.
        // `close()` waits for that task.
        if writer == nil {
            writer = Task { await writeQueuedSaves() }
        }
        return save.futureResult
    }

    /// Writes the file, one write at a time, until no save is queued.
    ///
    /// The callers have deadlines, but a write has none. Only its outcome tells whether to keep its changes or to roll
    /// them back, and the next write must not overtake it.
    private func writeQueuedSaves() async {
        while let save = queuedSave {
            queuedSave = nil
            saving = exchange(&unsaved, with: [])
            let outcome = await file.append(saving, to: saved)

            if case .failure = outcome {
                // As in Redis, a rejected command changes nothing. Commands that arrived during the write depend on its
                // changes, so they are rolled back and fail too. The history is kept for the next write.
                memory.records = saved.records
                saving = (saving + exchange(&unsaved, with: [])).filter(\.isEvent)
                queuedSave?.succeed(outcome)
                queuedSave = nil
            }
            saved.apply(exchange(&saving, with: []))
            save.succeed(outcome)
        }
        writer = nil
    }
}

extension StateFile.Entry {
    fileprivate var isEvent: Bool {
        guard case .event = self else { return false }
        return true
    }
}
