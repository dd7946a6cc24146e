import Basics
import FoundationEssentials
import KeeperConfiguration
package import KeeperCore
import RedisClient
package import Storage
import Synchronization

/// The Redis queues that nodes use to share deliveries and serve pull subscribers.
///
/// The queues are implemented in `queue.lua`, and are small and disposable. A full queue rejects new events rather than
/// evicting old ones, and the nodes' inboxes refill whatever Redis loses. Each method runs at most once, and may have
/// taken effect if it times out.
package final class SharedQueue: Sendable {
    /// An event's status in Redis.
    enum Status: String {
        /// The event has been delivered.
        case done
        /// The event was already queued.
        case queued
        /// The event was added by this offer.
        case added
        /// The event is not in the queue. After an offer, this means that the queue is full.
        case missing
    }

    /// The state of all queues.
    struct Snapshot {
        struct Queue {
            let count: Int
            let oldest: Date
        }

        static let maxQueues = 500

        /// The space used by events and receipts.
        var bytes = 0
        /// The largest queues, up to `maxQueues`.
        var queues: [Subscriber.ID: Queue] = [:]
        /// When each queue was last deleted because its keys were inconsistent, by Redis's clock.
        var losses: [Subscriber.ID: Date] = [:]
        /// When Redis was last found empty or rolled back, by its own clock.
        var epochStart = Date(unixMilliseconds: 0)

        var lastLoss: Date { losses.values.reduce(epochStart, max) }

        /// Whether Redis may have lost a subscriber's events after `time`, which is an earlier snapshot's `lastLoss`.
        func hasLost(_ subscriber: Subscriber.ID, since time: Date) -> Bool {
            max(epochStart, losses[subscriber] ?? epochStart) > time
        }

        /// A subscriber's queue, or nil if it is not among the largest, and so unknown.
        func queue(of subscriber: Subscriber.ID) -> Queue? {
            let empty = Queue(count: 0, oldest: .distantFuture)
            return queues[subscriber] ?? (queues.count < Self.maxQueues ? empty : nil)
        }
    }

    private static let script = LuaScript(PackageResources.queue_lua)
    private static let timeout = Duration.seconds(3)
    /// Exceeds the longest script retry interval, so that the alarm does not flap.
    private static let rejectionTTL = Duration.seconds(10)

    /// A dedicated connection for pushes.
    ///
    /// They have short deadlines, and a missed deadline closes the connection.
    private let pushConnection: FeatureConnection
    /// A subscribed connection cannot run scripts.
    private let hintConnection: FeatureConnection
    private let connection: FeatureConnection
    private let prefix: String
    private let currentBudget: @Sendable () -> RedisBudget
    private let lastRejection = Mutex<(error: StoreError, at: ContinuousClock.Instant)?>(nil)
    /// How many snapshots Redis had counted at our last one.
    private let snapshotCount = Atomic(0)
    /// The last list of due queues, which Redis sends again only if its digest has changed.
    private let lastDue = Mutex((digest: "", queues: DueQueues()))

    /// Creates a queue that is usable until `session` closes.
    package convenience init(in session: RedisSession) {
        self.init(in: session, name: "events") { session.budget.value }
    }

    init(in session: RedisSession, name: String, budget: @escaping @Sendable () -> RedisBudget) {
        pushConnection = session.makeFeatureConnection()
        hintConnection = session.makeFeatureConnection()
        connection = session.makeFeatureConnection()
        prefix = "\(session.keyPrefix)\(name):"
        currentBudget = budget
    }

    /// Queues, claims and settles a test event under temporary keys, for `wxkeeper check --live`.
    ///
    /// - Throws: If Redis rejects a command.
    package static func check(in session: RedisSession) async throws(StoreError) {
        let queue = SharedQueue(in: session, name: "check:\(UInt32.random(in: 0 ... .max))") { session.budget.value }
        let subscriber = Subscriber.ID(app: AppID("check"), name: "check")
        let id = String(repeating: "0", count: 32)
        let event = StoredEvent(subscriber: subscriber, id: id, receivedAt: .now, encryptedMessage: "check")

        var failure: StoreError?
        do {
            _ = try await queue.offer([event], note: "check", subscriberCount: 1)
            _ = try await queue.claim(Claim(limit: 1), from: subscriber)
            _ = try await queue.snapshot(at: .now)
            try await queue.settle([.delivered(event.key)])
        } catch {
            failure = error
        }
        try? await queue.purge()
        await queue.close()
        if let failure { throw failure }
    }

    var budget: RedisBudget { currentBudget() }

    /// The error that Redis returned, if it rejected a script in the last few seconds.
    var recentRejection: StoreError? {
        guard let rejection = lastRejection.withLock({ $0 }), .now < rejection.at + Self.rejectionTTL else {
            return nil
        }
        return rejection.error
    }

    func close() async {
        await pushConnection.close()
        await hintConnection.close()
        await connection.close()
    }

    // MARK: Queuing

    /// Queues the events that have neither an entry nor a receipt, as far as the budget allows.
    ///
    /// - Parameters:
    ///   - replier: The subscriber whose event is claimed for this node as it is added.
    ///   - note: The entry to add to `recentNotes`, unless the push is a duplicate.
    ///   - subscriberCount: How many subscribers share the budget.
    ///   - deadline: The deadline to use if WeChat is waiting for a response.
    func offer(
        _ events: [StoredEvent],
        replier: Subscriber.ID? = nil,
        note: String = "",
        subscriberCount: Int,
        before deadline: ContinuousClock.Instant? = nil
    ) async throws(StoreError) -> [Status] {
        var arguments = ["\(max(subscriberCount, 1))", note]
        var previousText = ""
        for event in events {
            let claim = event.subscriber == replier ? "\(Claim.nodeDuration.milliseconds)" : ""
            let text = event.encryptedMessage.hasSameBytes(as: previousText) ? "" : event.encryptedMessage
            arguments += [event.subscriber.queueName, event.id, "\(event.receivedAt.unixMilliseconds)", claim, text]
            previousText = event.encryptedMessage
        }
        return try Self.statuses(in: await run("offer", arguments, before: deadline), count: events.count)
    }

    func statuses(of keys: [StoredEvent.Key]) async throws(StoreError) -> [Status] {
        let reply = try await run("check", keys.flatMap { [$0.subscriber.queueName, $0.id] })
        return try Self.statuses(in: reply, count: keys.count)
    }

    /// Returns the queues that would accept a message of the given length.
    func queuesWithRoom(
        for lengths: [Subscriber.ID: Int],
        subscriberCount: Int
    ) async throws(StoreError) -> Set<Subscriber.ID> {
        let arguments = ["\(max(subscriberCount, 1))"] + lengths.flatMap { [$0.key.queueName, "\($0.value)"] }
        return Set(try await run("withRoom", arguments).subscribers)
    }

    /// Removes events from their queues without leaving receipts.
    func withdraw(_ keys: [StoredEvent.Key]) async throws(StoreError) {
        guard !keys.isEmpty else { return }
        try await run("withdraw", keys.flatMap { [$0.subscriber.queueName, $0.id] })
    }

    /// Records a signature, and returns false if it was already used with a different body.
    func use(_ signature: Arrival.Signature, before deadline: ContinuousClock.Instant) async throws(StoreError) -> Bool
    {
        try await run("useSignature", [signature.alone, signature.withBody], before: deadline) != .integer(0)
    }

    /// Notes that the reply to a message has been counted, and returns false if a node has done so before.
    func markReplyCounted(_ key: StoredEvent.Key) async throws(StoreError) -> Bool {
        try await run("markReplyCounted", [key.subscriber.queueName, key.id]) != .integer(0)
    }

    // MARK: Delivering

    /// Calls `onHint` when a queue gets its first new event, after any node's `retryNow`, and on subscribing.
    ///
    /// Call this regularly to restore a lost subscription. Hints can be lost.
    func subscribeToHints(_ onHint: @escaping @Sendable () -> Void) async throws(StoreError) {
        try await hintConnection.subscribe(to: prefix + "hints", onMessage: onHint)
    }

    /// Returns the queues with due events, and a number that changes whenever any node calls `retryNow`.
    func poll() async throws(StoreError) -> (due: DueQueues, lastRetry: Int) {
        let last = lastDue.withLock { $0 }
        let reply = try await run("due", [last.digest])
        let digest = reply[1].text
        if digest.hasSameBytes(as: last.digest) { return (last.queues, reply[0].number) }

        var due = DueQueues()
        for subscriber in reply[2].subscribers {
            due.insert(subscriber, hasNewEvents: true)
        }
        for subscriber in reply[3].subscribers {
            due.insert(subscriber, hasNewEvents: false)
        }
        lastDue.withLock { $0 = (digest, due) }
        return (due, reply[0].number)
    }

    /// Claims at most `claim.limit` due events.
    ///
    /// Any surplus in the reply is ignored, and becomes due again when its claim expires.
    func claim(_ claim: Claim, from subscriber: Subscriber.ID) async throws(StoreError) -> [StoredEvent] {
        var arguments = [subscriber.queueName, "\(claim.duration.milliseconds)", "\(claim.limit)"]
        arguments += claim.kinds.map(\.rawValue)
        return try await run("claim", arguments).elements.prefix(claim.limit).map { row in
            let receivedAt = Date(unixMilliseconds: row[1].number)
            return StoredEvent(
                subscriber: subscriber,
                id: row[0].text,
                receivedAt: receivedAt,
                encryptedMessage: row[2].text
            )
        }
    }

    /// Records delivery results.
    ///
    /// Delivered events that were queued always get a receipt. The rest get one only if the budget allows.
    func settle(_ settlements: [Settlement]) async throws(StoreError) {
        let arguments = settlements.flatMap { settlement in
            switch settlement {
            case .delivered(let key): [key.subscriber.queueName, key.id, ""]
            case .postponed(let key, let delay): [key.subscriber.queueName, key.id, "\(delay.milliseconds)"]
            }
        }
        try await run("settle", arguments)
    }

    /// Replaces events with receipts, and ignores ids that are not queued.
    func acknowledge(_ ids: [String], for subscriber: Subscriber.ID) async throws(StoreError) {
        try await run("acknowledge", [subscriber.queueName] + ids)
    }

    // MARK: Maintenance

    /// Makes up to 5,000 of a subscriber's events due immediately.
    ///
    /// Events that are due within `Claim.nodeDuration` are skipped, because they may be in flight.
    func retryNow(_ subscriber: Subscriber.ID) async throws(StoreError) {
        try await run("retryNow", [subscriber.queueName, "\(Claim.nodeDuration.milliseconds)"])
    }

    /// Deletes a subscriber's queue, and returns how many events it had.
    func discard(_ subscriber: Subscriber.ID) async throws(StoreError) -> Int {
        try await run("discard", [subscriber.queueName]).number
    }

    /// Deletes every queue and receipt, even if Redis is out of memory.
    func purge() async throws(StoreError) {
        try await run("purge")
    }

    /// Drops expired events, and reads the state of the queues.
    ///
    /// An event must have expired both at `time` and by Redis's clock, because either may be wrong.
    func snapshot(at time: Date) async throws(StoreError) -> Snapshot {
        try await snapshot(expiringAt: "\(time.unixMilliseconds)")
    }

    /// Returns `Snapshot.lastLoss`, without visiting the queues.
    func lastLoss() async throws(StoreError) -> Date {
        try await snapshot(expiringAt: "").lastLoss
    }

    private func snapshot(expiringAt time: String) async throws(StoreError) -> Snapshot {
        let reply = try await run("snapshot", ["\(snapshotCount.load(ordering: .relaxed))", time])
        snapshotCount.store(reply[4].number, ordering: .relaxed)

        var snapshot = Snapshot(bytes: reply[0].number, epochStart: Date(unixMilliseconds: reply[3].number))
        for row in reply[1].elements {
            guard let subscriber = Subscriber.ID(queueName: row[0].text) else { continue }
            snapshot.queues[subscriber] = Snapshot.Queue(
                count: row[1].number,
                oldest: Date(unixMilliseconds: row[2].number)
            )
        }
        for row in reply[2].elements {
            guard let subscriber = Subscriber.ID(queueName: row[0].text) else { continue }
            snapshot.losses[subscriber] = Date(unixMilliseconds: row[1].number)
        }
        return snapshot
    }

    /// Returns the notes for the last 100 events, newest first.
    func recentNotes() async throws(StoreError) -> [String] {
        try await run("notes").elements.map(\.text)
    }

    /// Re-encrypts the events and notes, including those that a lost node has left behind.
    func reencrypt(with keyring: Keyring, in sweep: RedisSweep) async throws(StoreError) {
        for subscriber in try await run("names").subscribers {
            try await sweep.reencrypt("\(prefix)queue:\(subscriber.queueName)", with: keyring) { id in
                Keyring.context(of: id, app: subscriber.app, corporation: subscriber.corporation)
            }
        }
        try await sweep.reencrypt(prefix + "notes", with: keyring) { _ in Keyring.noteContext }
    }

    // MARK: Running the script

    private static func statuses(in reply: RedisReply, count: Int) throws(StoreError) -> [Status] {
        let statuses = reply.elements.compactMap { Status(rawValue: $0.text) }
        guard statuses.count == count else { throw .rejected(.redis(.unexpectedReply)) }
        return statuses
    }

    @discardableResult
    private func run(
        _ function: String,
        _ arguments: [String] = [],
        before pushDeadline: ContinuousClock.Instant? = nil
    ) async throws(StoreError) -> RedisReply {
        let connection = pushDeadline == nil ? connection : pushConnection
        do {
            return try await connection.run(
                Self.script,
                keys: ["sizes", "due", "receipts", "epoch", "notes", "losses"].map { prefix + $0 },
                arguments: [function, prefix, "\(budget.eventBytes)"] + arguments,
                before: pushDeadline ?? .now + Self.timeout
            )
        } catch {
            if case .rejected = error {
                lastRejection.withLock { $0 = (error, .now) }
            }
            throw error
        }
    }
}

extension RedisReply {
    /// Larger than any real count or Unix time in milliseconds, and small enough that sums cannot overflow.
    private static let maxNumber: Int64 = 1 << 42

    /// The valid queue names in an array.
    fileprivate var subscribers: [Subscriber.ID] { elements.compactMap { Subscriber.ID(queueName: $0.text) } }

    /// The integer value clamped to `0...maxNumber`, or zero if the reply is not an integer.
    fileprivate var number: Int {
        guard let integer, integer > 0 else { return 0 }
        return Int(min(integer, Self.maxNumber))
    }
}
