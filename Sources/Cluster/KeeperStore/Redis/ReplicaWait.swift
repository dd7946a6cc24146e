import Basics
import NIOCore
import RedisClient
import Threads

/// Waits for a replica to acknowledge an open call, so that no node calls WeChat through a master that is cut off.
///
/// `WAIT` blocks its connection, so it needs a separate one. However, `WAIT` covers only the writes made on
/// that connection, so the `confirm` script first rewrites the call there. Calls that arrive during a `WAIT`
/// share the next one.
@RedisActor final class ReplicaWait {
    /// For each call of a batch, whether it is replicated.
    private typealias Outcome = Result<[Bool], RedisError>

    /// The calls that share one `WAIT`.
    private struct Batch {
        var confirmations: [ScriptCall] = []
        /// The deadline of the first call.
        let deadline: ContinuousClock.Instant
        let promise = RedisActor.thread.loop.makePromise(of: Outcome.self)
    }

    private let link: RedisLink
    private var queuedBatch: Batch?
    private var isSending = false

    nonisolated init(link: RedisLink) {
        self.link = link
    }

    func close() {
        link.close()
    }

    /// Whether the `confirm` script found its call still open, and a replica acknowledged that in time.
    func isReplicated(
        _ confirmation: ScriptCall,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> Bool {
        var batch = queuedBatch ?? Batch(deadline: deadline)
        let index = batch.confirmations.count
        batch.confirmations.append(confirmation)
        queuedBatch = batch

        // A batch is shared by its callers, so a separate task sends it. The deadlines bound that task.
        if !isSending {
            isSending = true
            Task { await sendQueuedBatches() }
        }

        guard let outcome = await batch.promise.futureResult.value(before: deadline) else { return false }
        return try outcome.get()[index]
    }

    private func sendQueuedBatches() async {
        while let batch = queuedBatch {
            queuedBatch = nil
            do {
                batch.promise.succeed(.success(try await send(batch)))
            } catch {
                batch.promise.succeed(.failure(error))
            }
        }
        isSending = false
    }

    private func send(_ batch: Batch) async throws(RedisError) -> [Bool] {
        let connection = try await link.connection(before: batch.deadline)

        // Wait for half the remaining time, to leave some for the next batch. Redis treats zero as no timeout.
        let timeLeft = batch.deadline - .now
        let waitMilliseconds = max(timeLeft.milliseconds / 2, 1)
        let wait = ["WAIT", "1", "\(waitMilliseconds)"]

        // `begin` has just run on this server, so it knows the script's digest.
        let commands = batch.confirmations.map(\.byDigest) + [wait]
        var replies = try await connection.pipeline(commands, before: batch.deadline)
        let replicaCount = try replies.removeLast().get().integer ?? 0

        return replies.map { reply in
            let confirmation = try? ScriptReply(reply, connectionID: connection.id)
            let isStillOpen = confirmation?.result == .integer(1)
            return isStillOpen && replicaCount > 0
        }
    }
}
