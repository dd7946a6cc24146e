import Basics
import FoundationEssentials
package import KeeperCore
import RedisClient
package import Storage
import Threads

/// A Redis-backed traffic store for clusters.
///
/// It runs `traffic.lua` on its own connection. Each write drops old data as needed to stay within
/// `RedisBudget.callLogBytes`. While the budget is suspended, writes fail with `outOfMemory` without being sent.
package struct RedisTrafficStore: TrafficStore {
    private static let script = LuaScript(PackageResources.traffic_lua)
    /// `HSCAN` begins and ends with this cursor.
    private static let endCursor = "0"

    private let connection: FeatureConnection
    private let prefix: String
    private let budget: CurrentRedisBudget

    /// Creates a store that is usable until `session` closes.
    package init(in session: RedisSession) {
        self.init(in: session, prefix: session.keyPrefix)
    }

    private init(in session: RedisSession, prefix: String) {
        connection = session.makeFeatureConnection()
        budget = session.budget
        self.prefix = prefix
    }

    /// Tests the store by writing and reading sample data under temporary keys, then deletes those keys.
    ///
    /// - Throws: The same error a running node would hit, for example if Redis denies a command.
    package static func check(in session: RedisSession) async throws(StoreError) {
        let store = Self(in: session, prefix: session.keyPrefix + "check:\(UInt32.random(in: 0 ... .max)):")
        let row = UsageRow(id: "check", label: "check", counts: UsageCounts(calls: 1))

        var failure: StoreError?
        do {
            try await store.append("check", count: 1, to: .failed)
            _ = try await store.batches(of: .failed, from: 0)
            _ = try await store.add([UsageRow.Increment(row, owner: "check", limit: 1)], day: 0)
            _ = try await store.usage(day: 0, cursor: nil)
            _ = try await store.replace([RecordSwap(id: "check", old: "", new: "check")])
        } catch {
            failure = error
        }
        let keyUsesKeys = [store.keyUsesKey(id: "check"), store.keyUsesIndexKey]
        let otherKeys = store.usageKeys(day: 0) + store.coverageKeys + [store.key(of: .failed)]
        await store.connection.remove(keys: keyUsesKeys + otherKeys)
        await store.close()
        if let failure { throw failure }
    }

    /// Trims the data whenever the budget shrinks, rather than waiting for a write that may never come.
    package func run() async {
        var appliedBytes = budget.initialValue.callLogBytes
        repeat {
            let allowedBytes = budget.value.callLogBytes
            do {
                if allowedBytes < appliedBytes {
                    try await trim()
                }
                appliedBytes = allowedBytes
            } catch {
                // Retry on the next iteration.
            }
        } while await Task.pause(untilNext: .seconds(1))
    }

    package func close() async {
        await connection.close()
    }

    /// Trims the data to fit the budget.
    ///
    /// If the budget is suspended, all data is dropped. This works even if Redis is full.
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
        let rejected = try await write("add", keys: usageKeys(day: day), arguments: arguments)
        return Set(rejected.elements.map(\.text))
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

    // MARK: Key usage

    package func keyUses(of ids: [String]) async throws(StoreError) -> [String] {
        let reply = try await run("keyUses", keys: ids.map(keyUsesKey), arguments: [])
        return ids.indices.map { reply[$0].text }
    }

    package func replace(_ replacements: [RecordSwap]) async throws(StoreError) -> Set<String> {
        let keys = replacements.map { keyUsesKey(id: $0.id) }
        let rejected = try await write(
            "replace",
            keys: keys,
            arguments: replacements.flatMap { [$0.id, $0.old, $0.new] }
        )
        return Set(rejected.elements.map(\.text))
    }

    // MARK: Coverage

    package func coverage() async throws(StoreError) -> TrafficCoverage {
        let reply = try await run("coverage", keys: coverageKeys, arguments: [])
        return TrafficCoverage(usageSince: Self.number(reply[0]), keyUsesSince: Self.number(reply[1]))
    }

    // MARK: Keys and scripts

    func key(of log: TrafficLog) -> String { "\(prefix)calls:\(log.rawValue)" }

    func usageRowsKey(day: Int) -> String { "\(prefix)usage:\(day)" }

    func usageKeys(day: Int) -> [String] { [usageRowsKey(day: day), usageRowsKey(day: day) + ":owners"] }

    func keyUsesKey(id: String) -> String { "\(prefix)seen:\(id)" }

    var keyUsesIndexKey: String { "\(prefix)seen" }

    private var coverageKeys: [String] { ["\(prefix)usage:since", "\(prefix)seen:since"] }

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
