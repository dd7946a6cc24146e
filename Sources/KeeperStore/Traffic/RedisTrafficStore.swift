import Basics
import FoundationEssentials
package import KeeperCore
import RedisClient

/// The traffic of a cluster: `traffic.lua` in the cluster's Redis, on a connection of its own.
///
/// Every write drops the oldest data beyond `RedisBudget.callLogBytes`. While the budget is suspended, writes fail with
/// `outOfMemory` and are not sent.
package struct RedisTrafficStore: TrafficStore {
    private static let script = LuaScript(PackageResources.traffic_lua)
    /// `HSCAN` begins and ends with this cursor.
    private static let endCursor = "0"

    private let connection: FeatureConnection
    private let prefix: String
    private let budget: CurrentRedisBudget

    /// Follows the same server as `store`, and works for as long as that is open.
    package init(beside store: RedisStore) {
        self.init(beside: store.session)
    }

    init(beside session: RedisSession, on sharedLink: RedisLink? = nil) {
        connection = FeatureConnection(link: sharedLink ?? session.master.makeSideLink())
        budget = session.budget
        prefix = session.scripts.keys.prefix
    }

    package func close() async {
        await connection.close()
    }

    /// Drops what exceeds the budget, which is everything during a suspension; a full Redis allows this.
    func trim() async throws(StoreError) {
        try await run("trim", keys: TrafficLog.allCases.map(key(of:)), arguments: [])
    }

    // MARK: Logs

    package func append(_ batch: String, count: Int, to log: TrafficLog) async throws(StoreError) {
        try await write("append", keys: [key(of: log)], arguments: [batch, "\(count)"])
    }

    package func batches(of log: TrafficLog, from position: Int) async throws(StoreError) -> TrafficLog.Page {
        let reply = try await run("batches", keys: [key(of: log)], arguments: ["\(position)"])
        let batches = reply[1].elements.map { TrafficLog.Batch(position: Self.number($0[0]), text: $0[1].text) }
        return TrafficLog.Page(batches: batches, hasMore: reply[0] == .integer(1))
    }

    // MARK: Usage

    package func add(_ increments: [UsageRow.Increment], day: Int) async throws(StoreError) -> Set<String> {
        let arguments = increments.flatMap(Self.arguments)
        let refused = try await write("add", keys: usageKeys(day: day), arguments: arguments)
        return Set(refused.elements.map(\.text))
    }

    package func usage(day: Int, cursor: String?) async throws(StoreError) -> UsageRow.Page {
        let reply = try await run("usage", keys: usageKeys(day: day), arguments: [cursor ?? Self.endCursor])
        let rows = reply[1].elements.compactMap(Self.row).filter(\.counts.isPlausible)
        let next = reply[0].text
        return UsageRow.Page(rows: rows, next: next == Self.endCursor ? nil : next)
    }

    private static func arguments(of increment: UsageRow.Increment) -> [String] {
        let row = increment.row
        let counts = [row.counts.calls, row.counts.failed, row.counts.reads].map(\.description)
        return [row.id, row.label] + counts + [increment.owner ?? "", increment.limit.description]
    }

    /// Reads an id, and a value of the form `CALLS FAILED READS LABEL`.
    private static func row(in pair: RedisReply) -> UsageRow? {
        let fields = pair[1].text.utf8.split(separator: UInt8(ascii: " "), maxSplits: 3).map { String(Substring($0)) }
        guard fields.count == 4 else { return nil }
        guard let calls = Int(fields[0]), let failed = Int(fields[1]), let reads = Int(fields[2]) else { return nil }
        let counts = UsageCounts(calls: calls, failed: failed, reads: reads)
        return UsageRow(id: pair[0].text, label: fields[3], counts: counts)
    }

    // MARK: Sightings

    package func sightings(of ids: [String]) async throws(StoreError) -> [String] {
        let reply = try await run("sightings", keys: ids.map(sightingsKey), arguments: [])
        return ids.indices.map { reply[$0].text }
    }

    package func replace(_ replacements: [SightingsReplacement]) async throws(StoreError) -> Set<String> {
        let keys = replacements.map { sightingsKey(id: $0.id) }
        let refused = try await write(
            "replace",
            keys: keys,
            arguments: replacements.flatMap { [$0.id, $0.old, $0.new] }
        )
        return Set(refused.elements.map(\.text))
    }

    // MARK: Keys and scripts

    func key(of log: TrafficLog) -> String { "\(prefix)calls:\(log.rawValue)" }

    func usageKeys(day: Int) -> [String] { ["\(prefix)usage:\(day)", "\(prefix)usage:\(day):owners"] }

    func sightingsKey(id: String) -> String { "\(prefix)seen:\(id)" }

    var sightingsIndexKey: String { "\(prefix)seen" }

    private static func number(_ reply: RedisReply) -> Int { Int(reply.integer ?? 0) }

    @discardableResult
    private func write(_ function: String, keys: [String], arguments: [String]) async throws(StoreError) -> RedisReply {
        guard !budget.value.isSuspended else { throw .rejected(.redis(.outOfMemory)) }
        return try await run(function, keys: keys, arguments: arguments)
    }

    @discardableResult
    private func run(_ function: String, keys: [String], arguments: [String]) async throws(StoreError) -> RedisReply {
        let unixSeconds = Date.now.unixSeconds
        let header = [function, prefix, "\(budget.value.callLogBytes)", "\(unixSeconds)"]
        let deadline = ContinuousClock.now + TrafficLimits.timeout
        return try await connection.run(Self.script, keys: keys, arguments: header + arguments, before: deadline)
    }
}
