import Basics
package import FoundationEssentials
package import KeeperCore
import RedisClient
import Synchronization

/// The inbox of a cluster: `inbox.lua` in the cluster's Redis, on connections of its own; it needs Redis 6.2.
package final class RedisInbox: Inbox {
    private static let script = LuaScript(PackageResources.inbox_lua)
    private static let timeout = Duration.seconds(3)
    /// WeChat waits five seconds, and the node's disk and a subscriber need their share.
    private static let addTimeout = Duration.seconds(1)
    private static let replicaTimeout = Duration.milliseconds(700)

    /// `WAIT` blocks its connection, so additions have one to themselves.
    private let addingLink: RedisLink
    private let link: RedisLink
    private let needsReplica: Bool
    private let prefix: String
    private let maxBytes: Int
    private let recentArrivals = Mutex(RecentArrivals())

    /// Follows the same server as `store`, and works for as long as that is open.
    package convenience init(beside store: RedisStore, maxBytes: Int) {
        self.init(beside: store.session, maxBytes: maxBytes)
    }

    init(beside session: RedisSession, maxBytes: Int) {
        self.maxBytes = maxBytes
        addingLink = session.master.makeSideLink()
        link = session.master.makeSideLink()
        needsReplica = session.master.hasSentinels
        prefix = session.scripts.keys.prefix + "inbox:"
    }

    package func close() async {
        await addingLink.close()
        await link.close()
    }

    // MARK: Adding

    /// With Sentinel, this throws unless a replica has confirmed the events.
    package func add(_ arrivals: [Arrival]) async throws(StoreError) -> [Arrival.Outcome] {
        let deadline = ContinuousClock.now + Self.addTimeout
        let connection = try await connection(of: addingLink, before: deadline)
        try await addRecentArrivalsAgain(through: connection, until: deadline)

        let addDeadline = ContinuousClock.now + Self.addTimeout
        let outcomes = try await add(arrivals, through: connection, before: addDeadline)
        if needsReplica {
            try await waitForReplica(of: connection, before: addDeadline)
        }
        let accepted = zip(arrivals, outcomes).filter { $1 != .reusedSignature }.map(\.0)
        recentArrivals.withLock { $0.confirm(accepted, addedThrough: connection.id, at: .now) }
        return outcomes
    }

    /// Throws rather than go on after `deadline`, since new pushes wait behind this; the next call does the rest.
    ///
    /// It waits for no replica, because a new master may have none for a while. The caller's `WAIT` covers these too.
    private func addRecentArrivalsAgain(
        through connection: RedisConnection,
        until deadline: ContinuousClock.Instant
    ) async throws(StoreError) {
        while true {
            let arrivals = recentArrivals.withLock { $0.takeDoubtful(for: connection.id) }
            if arrivals.isEmpty { return }

            do {
                _ = try await add(arrivals, through: connection, before: .now + Self.addTimeout)
                recentArrivals.withLock { $0.confirm(arrivals, addedThrough: connection.id, at: .now) }
            } catch {
                recentArrivals.withLock { $0.putBack(arrivals) }
                throw error
            }
            guard .now < deadline else { throw .timedOut }
        }
    }

    private func add(
        _ arrivals: [Arrival],
        through connection: RedisConnection,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> [Arrival.Outcome] {
        let arguments = ["\(Claim.byThisNode.duration.milliseconds)"] + arrivals.flatMap(Self.arguments)
        let reply = try await run("add", arguments, through: connection, before: deadline)
        let outcomes = reply.elements.compactMap { Arrival.Outcome(rawValue: $0.text) }
        guard outcomes.count == arrivals.count else { throw .rejected(.redis(.unexpectedReply)) }
        return outcomes
    }

    private func waitForReplica(
        of connection: RedisConnection,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) {
        let reply: RedisReply
        do {
            reply = try await connection.send(["WAIT", "1", "\(Self.replicaTimeout.milliseconds)"], before: deadline)
        } catch {
            throw StoreError(error)
        }
        guard Self.number(reply) > 0 else { throw .rejected(.redis(.notReplicated)) }
    }

    private static func arguments(of arrival: Arrival) -> [String] {
        let event = arrival.event
        return [
            event.id,
            "\(event.receivedAt.storedMilliseconds)",
            event.sealedMessage,
            arrival.mark,
            arrival.signatureMark ?? "",
            arrival.note ?? "",
            arrival.replier?.description ?? "",
            arrival.subscribers.map(\.description).joined(separator: " "),
        ]
    }

    // MARK: Delivering

    package func subscribersWithEvents() async throws(StoreError) -> Set<Subscriber.ID> {
        Set(try await run("subscribers").elements.compactMap { Subscriber.ID(queueName: $0.text) })
    }

    package func claim(
        _ claim: Claim,
        from subscriber: Subscriber.ID,
        limit: Int
    ) async throws(StoreError) -> [StoredEvent] {
        let isForClient = claim == .byClient ? "1" : "0"
        let reply = try await run(
            "claim",
            ["\(subscriber)", isForClient, "\(claim.duration.milliseconds)", "\(limit)"]
        )
        return reply.elements.map { fields in
            let receivedAt = Self.date(fields[1]) ?? Date(timeIntervalSince1970: 0)
            return StoredEvent(id: fields[0].text, receivedAt: receivedAt, sealedMessage: fields[2].text)
        }
    }

    package func settle(_ settlements: [Settlement]) async throws(StoreError) {
        try await run("settle", settlements.flatMap(Self.arguments))
    }

    private static func arguments(of settlement: Settlement) -> [String] {
        let event = ["\(settlement.subscriber)", settlement.eventID]
        switch settlement.outcome {
        case .done: return event + ["", ""]
        case .doneDespite(let failure): return event + [failure.storedText, ""]
        case .failed(let failure, let delay): return event + [failure.storedText, "\(delay.milliseconds)"]
        }
    }

    // MARK: Operating

    package func retryNow(_ subscriber: Subscriber.ID) async throws(StoreError) {
        try await run("retry", ["\(subscriber)"])
    }

    package func discard(_ subscriber: Subscriber.ID) async throws(StoreError) -> Int {
        Self.number(try await run("discard", ["\(subscriber)"]))
    }

    package func expire(receivedBefore cutoff: Date) async throws(StoreError) {
        try await run("expire", ["\(cutoff.storedMilliseconds)"])
    }

    package func report() async throws(StoreError) -> InboxReport {
        let reply = try await run("report")
        var report = InboxReport()
        report.bytes = Self.number(reply[0])
        report.maxBytes = Self.number(reply[1])
        for row in reply[2].elements {
            guard let subscriber = Subscriber.ID(queueName: row[0].text) else { continue }
            var queue = InboxReport.Queue()
            queue.backlog = Self.number(row[1])
            queue.oldest = Self.date(row[2])
            queue.lastFailure = DeliveryFailure(storedText: row[3].text)
            queue.lastFailedAt = Self.date(row[4])
            queue.lostCount = Self.number(row[5])
            queue.lastLostAt = Self.date(row[6])
            report.queues[subscriber] = queue
        }
        return report
    }

    package func recentNotes() async throws(StoreError) -> [String] {
        try await run("notes").elements.map(\.text)
    }

    // MARK: Keys and scripts

    /// The keys that every script gets, in the order in which it expects them.
    var sharedKeys: [String] { ["totals", "sizes", "marks", "nodes", "trouble", "notes"].map { prefix + $0 } }

    func keys(of subscriber: Subscriber.ID) -> [String] {
        ["", ":ids", ":state"].map { "\(prefix)queue:\(subscriber)\($0)" }
    }

    private static func number(_ reply: RedisReply) -> Int { Int(reply.integer ?? 0) }

    private static func date(_ reply: RedisReply) -> Date? { Date(storedMilliseconds: number(reply)) }

    private func connection(
        of link: RedisLink,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> RedisConnection {
        do {
            return try await link.connection(before: deadline)
        } catch {
            throw StoreError(error)
        }
    }

    @discardableResult
    private func run(_ function: String, _ arguments: [String] = []) async throws(StoreError) -> RedisReply {
        let deadline = ContinuousClock.now + Self.timeout
        let connection = try await connection(of: link, before: deadline)
        return try await run(function, arguments, through: connection, before: deadline)
    }

    /// Claims are made in the name of `link`'s connection.
    ///
    /// When a reply gets lost, this node may have claims that it does not know of, or cannot settle. It then takes a
    /// new connection, and the old name's claims are taken over like those of any missing node. That repeats the
    /// deliveries which are still under way five seconds later.
    private func run(
        _ function: String,
        _ arguments: [String],
        through connection: RedisConnection,
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> RedisReply {
        let claimant = try await self.connection(of: link, before: deadline)
        let input = [function, prefix, "node:\(claimant.id)", "\(maxBytes)"] + arguments
        do {
            return try await connection.run(Self.script, keys: sharedKeys, arguments: input, before: deadline)
        } catch {
            // Redis names the line that has failed, which `StoreError` would look up in another script.
            if let reason = error.refusalReason { throw .rejected(.redis(reason)) }
            await claimant.retire()
            throw StoreError(error)
        }
    }
}
