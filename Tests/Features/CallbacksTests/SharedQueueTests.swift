import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import RedisClient
import Storage
import TestSupport
import Testing

@testable import Callbacks
@testable import KeeperStore

@Suite(.throttled) struct SharedQueueTests {
    private static let keys =
        ["sizes", "due", "receipts", "epoch", "notes", "losses"] + ["", ":ids", ":due"].map { "queue:wx1/crm\($0)" }
    private let prefix = "wxkeeper:{prod}:events:"

    /// Offers events until the queue is full, and returns the number accepted.
    private func fill(_ queue: SharedQueue, for subscriber: Subscriber.ID, size: Int = 700) async throws -> Int {
        var count = 0
        while true {
            let statuses = try await queue.add(
                events: (count..<count + 100).map { event($0, for: subscriber, size: size) }
            )
            count += statuses.count { $0 == .added }
            if statuses.contains(.missing) { return count }
        }
    }

    @Test(arguments: keys, [false, true])
    func `queued events are delivered after any key is deleted or overwritten`(
        key: String,
        isOverwritten: Bool
    ) async throws {
        try await withSharedQueue { queue, server in
            let events = [event(1), event(2)]
            try await queue.add(events: events)
            _ =
                isOverwritten
                ? try await server.run("SET", prefix + key, "nonsense") : try await server.run("DEL", prefix + key)

            // Like a node, offer only the events that Redis reports as missing.
            let statuses = try await queue.statuses(of: events.map(\.key))
            try await queue.add(events: zip(events, statuses).filter { $1 == .missing }.map(\.0))
            #expect(try await queue.poll().due.all == [crm])
            #expect(try await queue.claim(Claim(limit: 9), from: crm).numbers == [1, 2])

            try await queue.settle(events.map { .delivered($0.key) })
            #expect(try await queue.statuses(of: events.map(\.key)) == [.done, .done])
            #expect(try await queue.snapshot().bytes == 288)
        }
    }

    @Test func `a full queue evicts nothing, and leaves room for another subscriber`() async throws {
        try await withSharedQueue(budget: 1 << 20) { queue, _ in
            let count = try await fill(queue, for: crm)

            #expect(try await queue.add(events: [event(0, size: 700)]) == [.queued])
            #expect(try await queue.snapshot().queues[crm]?.count == count)
            #expect(try await fill(queue, for: bot) > count / 3)
        }
    }

    @Test func `a full queue has room again once an event is delivered`() async throws {
        try await withSharedQueue(budget: 1 << 20) { queue, _ in
            _ = try await fill(queue, for: crm)
            #expect(try await queue.queuesWithRoom(for: [crm: 700, bot: 700], subscriberCount: 2) == [bot])

            try await queue.settle([.delivered(event(1).key)])
            #expect(try await queue.queuesWithRoom(for: [crm: 700], subscriberCount: 2) == [crm])
        }
    }

    @Test func `a poll shows that an operator has asked for a retry`() async throws {
        try await withSharedQueue { queue, _ in
            let before = try await queue.poll().lastRetry
            try await queue.retryNow(crm)

            #expect(try await queue.poll().lastRetry != before)
        }
    }

    @Test func `subscribers that are added one by one cannot exceed the budget`() async throws {
        try await withSharedQueue(budget: 768 << 10) { queue, _ in
            for count in 1...8 {
                let subscriber = Subscriber.ID(app: crm.app, name: "s\(count)")
                let events = (1...100).map { event($0, for: subscriber, size: 4000) }
                _ = try await queue.offer(events, subscriberCount: count)
            }

            #expect(try await queue.snapshot().bytes <= 768 << 10)
        }
    }

    @Test func `backlogs from a larger budget leave another subscriber its share`() async throws {
        try await withRedisStore { store, _ in
            let before = SharedQueue(in: store.session, name: "events") { RedisBudget(totalBytes: 4 << 20) }
            let after = SharedQueue(in: store.session, name: "events") { RedisBudget(totalBytes: 1 << 20) }
            _ = try await fill(before, for: crm)
            _ = try await fill(before, for: Subscriber.ID(app: crm.app, name: "other"))

            // The share is 192 KB, and an event counts as 1387 bytes.
            #expect((135...141).contains(try await fill(after, for: bot)))
            await before.close()
            await after.close()
        }
    }

    @Test(arguments: [60, 700, 2100, 33_000])
    func `the size estimate is an upper bound on Redis's memory usage`(size: Int) async throws {
        try await withSharedQueue(budget: 8 << 20) { queue, server in
            let count = try await fill(queue, for: crm, size: size)
            try await queue.settle((0..<count / 2).map { .delivered(event($0).key) })

            var allocated = 0
            for key in Self.keys {
                allocated += Int(try await server.run("MEMORY", "USAGE", prefix + key, "SAMPLES", "0")) ?? 0
            }
            let counted = try await queue.snapshot().bytes
            #expect((counted / 2...counted).contains(allocated))
        }
    }

    @Test func `an acknowledgement stores a receipt even if the budget is exhausted`() async throws {
        try await withSharedQueue(budget: 2400) { queue, _ in
            #expect(try await queue.add(events: [event(1, size: 500), event(2, for: bot)]) == [.added, .missing])
            try await queue.settle((10...20).map { .delivered(event($0).key) })
            try await queue.acknowledge([event(1).id], for: crm)

            #expect(try await queue.statuses(of: [event(1).key, event(20).key]) == [.done, .missing])
        }
    }

    @Test func `a client gets no receipt for an event that is not queued`() async throws {
        try await withSharedQueue { queue, _ in
            try await queue.acknowledge([event(1).id], for: crm)

            #expect(try await queue.add(events: [event(1)]) == [.added])
        }
    }

    @Test func `only the first offer claims an event for its replier`() async throws {
        try await withSharedQueue { queue, _ in
            let events = [event(1), event(1, for: bot)]

            #expect(try await queue.offer(events, replier: bot, subscriberCount: 2) == [.added, .added])
            #expect(try await queue.offer(events, replier: bot, subscriberCount: 2) == [.queued, .queued])
            let due = try await queue.claim(Claim(limit: 9), from: crm)
            #expect(due.map(\.encryptedMessage) == [events[0].encryptedMessage])
        }
    }

    @Test func `events left by a lost node expire without a receipt`() async throws {
        try await withSharedQueue { queue, _ in
            try await queue.add(events: [event(1, at: .now - 14 * 86_400 - 60), event(2)])

            #expect(try await queue.snapshot().queues[crm]?.count == 1)
            #expect(try await queue.statuses(of: [event(1).key]) == [.missing])
        }
    }

    @Test func `the queue rejects new events but still drains when Redis is out of memory`() async throws {
        try await withSharedQueue { queue, server in
            try await queue.add(events: [event(1), event(2)])
            try await server.run("CONFIG", "SET", "maxmemory", "1")

            await #expect(throws: StoreError.rejected(.redis(.outOfMemory))) { try await queue.add(events: [event(3)]) }
            #expect(try await queue.claim(Claim(limit: 1), from: crm).numbers == [1])
            try await queue.settle([.delivered(event(1).key)])
            try await queue.purge()
            #expect(try await server.run("DBSIZE") == "0")
        }
    }

    @Test(arguments: ["9e18", "-9e18"])
    func `a huge number from Redis cannot overflow a sum`(size: String) async throws {
        try await withSharedQueue { queue, server in
            try await queue.add(events: [event(1)])
            try await server.run("ZADD", prefix + "sizes", size, "*")

            let bytes = try await queue.snapshot().bytes
            #expect(!bytes.multipliedReportingOverflow(by: SharedQueue.Snapshot.maxQueues).overflow)
        }
    }

    @Test func `a claim returns no more events than its limit, even if Redis does`() async throws {
        try await Sandbox.with { sandbox in
            let server = try await RedisServer(in: sandbox)
            let port = try sandbox.port()
            let program = TestProgram.path("raise_claim_limit.py")
            let proxy = try await sandbox.start(program, ["\(port)", "\(server.port)"])
            try await proxy.waitFor("listening")
            let store = RedisStore(
                cluster: "prod",
                route: .address(RedisEndpoint(host: "127.0.0.1", port: port)),
                keyring: Keyring(Secret("secret")),
                logger: LogRecorder().logger
            )
            let queue = SharedQueue(in: store.session, name: "events") { RedisBudget(totalBytes: 4 << 20) }
            try await queue.add(events: (1...17).map { event($0) })

            #expect(try await queue.claim(Claim(limit: 16), from: crm).numbers == Array(1...16))
            await queue.close()
            await store.close()
        }
    }

    // MARK: Permissions

    private func documentedACL() throws -> [String] {
        let lines = try readFile(repositoryPath + "/docs/reference/redis.md").split(separator: "\n")
        let line = try #require(lines.first { $0.hasPrefix("ACL SETUSER keeper ") })
        return line.split(separator: " ").map(String.init)
    }

    @Test func `the check passes with the documented ACL, and leaves nothing behind`() async throws {
        try await withRedisStore(acl: documentedACL()) { store, server in
            try await SharedQueue.check(in: store.session)
            #expect(try await server.run("DBSIZE") == "0")

            try await server.run("ACL", "SETUSER", "keeper", "-zrevrangebyscore")
            await #expect(throws: StoreError.self) { try await SharedQueue.check(in: store.session) }
        }
    }

    @Test func `the documented ACL allows every command in the script`() throws {
        let script = try readFile(repositoryPath + "/Sources/Features/Callbacks/Storage/queue.lua")
        let used = script.matches(of: /redis\.p?call\('(\w+)'/).map { "+" + $0.1.lowercased() }

        let allowed = try documentedACL()
        #expect(Set(used).subtracting(allowed) == [])
    }

    @Test func `a snapshot shows a loss only after Redis has gone back to an older state`() async throws {
        try await withSharedQueue { queue, server in
            _ = try await queue.snapshot()
            try await server.run("ZADD", prefix + "epoch", "1", "start")
            let before = try await queue.snapshot()
            #expect(try await !queue.snapshot().hasLost(crm, since: before.lastLoss))
            #expect(before.lastLoss == Date(unixMilliseconds: 1))

            try await server.run("ZADD", prefix + "epoch", "2", "count")
            #expect(try await queue.snapshot().hasLost(crm, since: before.lastLoss))
        }
    }

    @Test func `an event stays queued for 14 days`() async throws {
        try await withSharedQueue { queue, _ in
            try await queue.add(events: [event(1, at: .now - 14.1 * 86_400), event(2, at: .now - 13.9 * 86_400)])
            _ = try await queue.snapshot()

            #expect(try await queue.claim(Claim(limit: 9), from: crm).numbers == [2])
        }
    }

    @Test func `the receipts of payments last a day, but cannot fill the budget`() async throws {
        try await withSharedQueue(budget: 144 * 40) { queue, server in
            let payments = (1...20).map { event($0 * 1_000_000) }
            try await queue.settle(payments.map { .delivered($0.key) })

            let inTwentyHours = "\((Date.now + 20 * 3600).unixMilliseconds)"
            let count = try await server.run("ZCOUNT", prefix + "receipts", inTwentyHours, "+inf")
            #expect(count == "10")
        }
    }
}
