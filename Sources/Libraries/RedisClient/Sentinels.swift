/// Asks the sentinels where the master is.
@RedisActor final class Sentinels {
    /// A single sentinel's response.
    private struct Vote: Equatable {
        var master: RedisEndpoint
        /// The `config-epoch`, which counts failovers.
        ///
        /// A sentinel that reports a lower one is out of date.
        var epoch: Int
    }

    private struct Poll {
        var votes: [Vote] = []
        var lastError = RedisError.timedOut

        /// The votes with the highest epoch.
        var newest: [Vote] {
            let epoch = votes.map(\.epoch).max()
            return votes.filter { $0.epoch == epoch }
        }

        /// The most common of the newest votes, which name several masters if there is a tie.
        var winners: [Vote] {
            let highestCount = newest.map(count).max()
            return newest.filter { count(of: $0) == highestCount }
        }

        /// Whether a majority has responded, and the others are not needed to settle a disagreement.
        func isDecided(among sentinelCount: Int) -> Bool {
            let majority = sentinelCount / 2 + 1
            guard votes.count >= majority, let winner = winners.first else { return false }
            return count(of: winner) >= majority || newest.allSatisfy { $0 == winner }
        }

        private func count(of vote: Vote) -> Int { votes.count { $0 == vote } }
    }

    /// How long to keep using a master that the sentinels no longer report.
    private static let catchUpTime = Duration.seconds(3)

    private let masterName: String
    /// The master's credentials.
    ///
    /// The host and port come from the sentinels.
    private let server: RedisEndpoint
    private let links: [RedisLink]
    /// The vote for the master we are currently using.
    private var accepted: Vote?
    /// When the sentinels stopped confirming `accepted`, or nil if it is still confirmed.
    private var unconfirmedSince: ContinuousClock.Instant?

    nonisolated init(
        _ sentinels: [RedisEndpoint],
        masterName: String,
        server: RedisEndpoint,
        connector: RedisConnector
    ) {
        self.masterName = masterName
        self.server = server
        links = sentinels.map { RedisLink(to: .server($0), connector: connector) }
    }

    /// Returns the master from the most recent failover reported by any sentinel.
    ///
    /// A higher epoch wins immediately. A lower one usually comes from a sentinel that has not heard of a failover yet,
    /// and must not send us back to the old master. However, sentinels that were reinstalled count from zero again, so
    /// a lower epoch does win once no sentinel has confirmed ours for `catchUpTime`.
    ///
    /// At equal epochs the majority wins, because one sentinel may know the master by an address such as 127.0.1.1.
    func master() async throws(RedisError) -> RedisEndpoint {
        let poll = await pollMajority()
        guard let latest = poll.winners.first else {
            if case .errorReply = poll.lastError { throw .rejectedBySentinels }
            throw .noSentinel(cause: poll.lastError)
        }

        if let accepted, latest.epoch <= accepted.epoch {
            if poll.winners.contains(accepted) {
                unconfirmedSince = nil
                return accepted.master
            }

            let since = unconfirmedSince ?? .now
            unconfirmedSince = since
            if .now < since + Self.catchUpTime { return accepted.master }
        }

        accepted = latest
        unconfirmedSince = nil
        return latest.master
    }

    func close() {
        for link in links {
            link.close()
        }
    }

    /// Asks all sentinels, and returns as soon as the poll is decided or all have finished.
    private func pollMajority() async -> Poll {
        // Use unstructured tasks, because a task group would wait for an unresponsive sentinel. Each step has a
        // timeout, so the tasks always finish.
        let (results, continuation) = AsyncStream.makeStream(of: Result<Vote, RedisError>.self)
        for link in links {
            RedisActor.startTask { [self] in
                do throws(RedisError) {
                    continuation.yield(.success(try await ask(link)))
                } catch {
                    continuation.yield(.failure(error))
                }
            }
        }

        var poll = Poll()
        for await result in results.prefix(links.count) {
            switch result {
            case .success(let vote): poll.votes.append(vote)
            case .failure(let error): poll.lastError = error
            }
            if poll.isDecided(among: links.count) { break }
        }
        return poll
    }

    private func ask(_ link: RedisLink) async throws(RedisError) -> Vote {
        // The first reply has an address too, but late in a failover only the second names the new master.
        let commands = [
            ["SENTINEL", "MASTER", masterName],
            ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", masterName],
        ]
        let sentinel = try await link.connection()
        let replies = try await sentinel.pipeline(commands, before: .now + RedisConnection.timeout)

        let master = try endpoint(fromAddress: replies[1].get())
        guard let state = try? replies[0].get() else { throw .sentinelMasterRejected }
        let epoch = Int(state[field: "config-epoch"].text) ?? 0
        return Vote(master: master, epoch: epoch)
    }

    /// Parses a host and a port.
    ///
    /// A sentinel that does not know the master sends null instead.
    private func endpoint(fromAddress reply: RedisReply) throws(RedisError) -> RedisEndpoint {
        let host = reply[0].text
        guard host.isPlainWord, let port = UInt16(reply[1].text) else { throw .unknownMaster(name: masterName) }

        var master = server
        master.host = host
        master.port = Int(port)
        return master
    }
}
