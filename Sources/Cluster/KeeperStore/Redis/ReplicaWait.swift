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
    /// Whether a call is replicated.
    private typealias Outcome = Result<Bool, RedisError>

    private struct Request {
        let confirmation: ScriptCall
        let deadline: ContinuousClock.Instant
    }

    private let link: RedisLink
    private let batcher: Batcher<Request, Outcome>

    nonisolated init(link: RedisLink) {
        self.link = link
        batcher = Batcher(maxBatchSize: .max, on: RedisActor.thread) { batch in
            do throws(RedisError) {
                return try await Self.send(batch, over: link).map { .success($0) }
            } catch {
                return batch.map { _ in .failure(error) }
            }
        }
    }

    func close() {
        link.close()
    }

    /// Whether the `confirm` script found its call still open, and a replica acknowledged that in time.
    func isReplicated(
        _ confirmation: ScriptCall,
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> Bool {
        let promise = RedisActor.thread.loop.makePromise(of: Outcome.self)
        batcher.submit(Request(confirmation: confirmation, deadline: deadline)) { promise.succeed($0) }

        guard let outcome = await promise.futureResult.value(before: deadline) else { return false }
        return try outcome.get()
    }

    /// Confirms all calls with a single `WAIT`, using the oldest call's deadline.
    private static func send(_ batch: [Request], over link: RedisLink) async throws(RedisError) -> [Bool] {
        let deadline = batch[0].deadline
        // `begin` has used one round trip of the timeout, and a slow link leaves time for only one more.
        let connection = try await link.unprobedConnection(before: deadline)

        // Wait for half the remaining time, to leave some for the next batch. Redis treats zero as no timeout.
        let timeLeft = deadline - .now
        let waitMilliseconds = max(timeLeft.milliseconds / 2, 1)
        let wait = ["WAIT", "1", "\(waitMilliseconds)"]

        // `begin` has just run on this server, so it knows the script's digest.
        let commands = batch.map(\.confirmation.byDigest) + [wait]
        var replies = try await connection.pipeline(commands, before: deadline)
        let replicaCount = try replies.removeLast().get().integer ?? 0

        return replies.map { reply in
            let confirmation = try? ScriptReply(reply, connectionID: connection.id)
            let isStillOpen = confirmation?.result == .integer(1)
            return isStillOpen && replicaCount > 0
        }
    }
}
