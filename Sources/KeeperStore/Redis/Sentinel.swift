import Basics
import KeeperCore
import RedisClient

/// Asks the sentinels where the master is.
@StoreActor final class Sentinels {
    private struct Answer: Equatable {
        var master: RedisEndpoint
        /// Counts failovers, so a sentinel that names a lower one is behind.
        var epoch: Int
    }

    /// Sentinels that were set up anew count from zero again, so a lower epoch wins if it lasts this long.
    private static let catchUpTime = Duration.seconds(3)

    private let name: String
    private let server: RedisEndpoint
    private let links: [RedisLink]
    private var known: Answer?
    private var disputedSince: ContinuousClock.Instant?

    nonisolated init(_ sentinels: [RedisEndpoint], name: String, server: RedisEndpoint, tls: RedisTLS?) {
        (self.name, self.server) = (name, server)
        links = sentinels.map { sentinel in
            RedisLink { () throws(StoreError) in try await RedisConnection(to: sentinel, tls: tls) }
        }
    }

    /// The master of the latest failover that any sentinel has told of.
    func master() async throws(StoreError) -> RedisEndpoint {
        let answers = try await poll()
        let latest = answers.dropFirst().reduce(answers[0]) { $1.epoch > $0.epoch ? $1 : $0 }
        if let known, latest.epoch <= known.epoch {
            disputedSince = answers.contains(known) ? nil : disputedSince ?? .now
            if .now - (disputedSince ?? .now) < Self.catchUpTime { return known.master }
        }
        (known, disputedSince) = (latest, nil)
        return latest.master
    }

    func close() { for link in links { link.close() } }

    /// At least one answer.
    ///
    /// A majority is enough, so that a silent sentinel costs no time.
    private func poll() async throws(StoreError) -> [Answer] {
        let (results, continuation) = AsyncStream.makeStream(of: Result<Answer, StoreError>.self)
        for link in links { Task { continuation.yield(await ask(link)) } }
        var (answers, failure) = ([Answer](), StoreError.timedOut)
        for await result in results.prefix(links.count) {
            switch result {
            case .success(let answer): answers.append(answer)
            case .failure(let error): failure = error
            }
            if answers.count > links.count / 2 { break }
        }
        guard answers.isEmpty else { return answers }
        if case .rejected = failure { throw .unreachable(.sentinelsRefuse) }
        throw .unreachable(.noSentinel(cause: failure))
    }

    private func ask(_ link: RedisLink) async -> Result<Answer, StoreError> {
        do throws(StoreError) {
            let sentinel = try await link.connection()
            // Late in a failover, only the second command names the new master.
            let replies = try await sentinel.pipeline(
                [["SENTINEL", "MASTER", name], ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", name]],
                before: .now + RedisConnection.timeout
            )
            let address = try replies[1].get()
            guard address[0].text.isPlainWord, let port = UInt16(address[1].text) else {
                throw .unreachable(.unknownMaster(name: name))
            }
            let epoch = try replies[0].get().elements.drop { $0.text != "config-epoch" }.dropFirst().first
            var master = server
            (master.host, master.port) = (address[0].text, Int(port))
            return .success(Answer(master: master, epoch: epoch.flatMap { Int($0.text) } ?? 0))
        } catch {
            return .failure(error)
        }
    }
}

/// Waits until a replica has an announced call.
///
/// `WAIT` blocks its connection, so it has one of its own. Calls that arrive meanwhile share the next `WAIT`.
@StoreActor final class ReplicaWait {
    private typealias Batch = Task<Result<[Bool], StoreError>, Never>

    let link: RedisLink
    private var queue: [RedisCommand] = []
    private var lastBatch: Batch?

    nonisolated init(beside main: RedisLink) { link = RedisLink(beside: main) }

    /// Whether the `confirm` script found its call open, and a replica acknowledged that in time.
    func isReplicated(_ confirm: RedisCommand, before deadline: Deadline) async throws(StoreError) -> Bool {
        let index = queue.count
        queue.append(confirm)
        if index == 0 {
            lastBatch = Task { [previous = lastBatch] in
                _ = await previous?.value
                return await sendQueue(before: deadline)
            }
        }
        return try await lastBatch?.value(before: deadline)?.get()[index] ?? false
    }

    private func sendQueue(before deadline: Deadline) async -> Result<[Bool], StoreError> {
        let confirms = queue
        queue = []
        do {
            let connection = try await link.connection(before: deadline)
            // Half the time leaves some for the next batch; zero would mean for ever.
            let wait = ["WAIT", "1", "\(max((deadline - .now).milliseconds / 2, 1))"]
            let replies = try await connection.pipeline(confirms + [wait], before: deadline)
            let replicas = if case .integer(let count) = try replies[confirms.count].get() { count } else { Int64(0) }
            return .success(replies.dropLast().map { replicas > 0 && Scripts.result(of: $0) == .integer(1) })
        } catch {
            return .failure(error)
        }
    }
}
