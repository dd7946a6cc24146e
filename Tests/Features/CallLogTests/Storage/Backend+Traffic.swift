import CallLog
import KeeperStore
import TestSupport

@testable import StoreFixtures

extension Backend {
    /// Runs `body` with an empty traffic store for this backend.
    ///
    /// The file backend uses SQLite.
    func withTraffic(_ body: (any TrafficStore) async throws -> Void) async throws {
        switch self {
        case .redis, .valkey:
            try await withRedisTraffic(program: rawValue) { store, _ in try await body(store) }
        case .file:
            try await Sandbox.with { sandbox in
                let store = SQLiteTrafficStore(folder: sandbox.path)
                try await body(store)
                await store.close()
            }
        }
    }
}

/// Runs `body` with a traffic store on a dedicated server.
func withRedisTraffic(
    _ arguments: [String] = [],
    program: String = "redis-server",
    _ body: (RedisTrafficStore, RedisServer) async throws -> Void
) async throws {
    try await withRedis(arguments, program: program) { store, server in
        let traffic = RedisTrafficStore(in: store.session)
        try await body(traffic, server)
        await traffic.close()
    }
}

extension TrafficStore {
    /// Adds one call to each row, and returns the ids that exceeded the limit.
    @discardableResult
    func count(_ ids: [String], owner: String? = nil, limit: Int = 1000, day: Int = 1) async throws -> Set<String> {
        let rows = ids.map { UsageRow(id: $0, label: "label", counts: UsageCounts(calls: 1)) }
        return try await add(rows.map { UsageRow.Increment($0, owner: owner, limit: limit) }, day: day)
    }

    /// Returns the rows from all pages, keyed by id.
    func allRows(day: Int = 1) async throws -> [String: UsageRow] {
        var rows: [String: UsageRow] = [:]
        var cursor: String?
        repeat {
            let page = try await usage(day: day, cursor: cursor)
            rows.merge(page.rows.map { ($0.id, $0) }) { $1 }
            cursor = page.next
        } while cursor != nil
        return rows
    }

    func texts(of log: TrafficLog, from position: Int = 0) async throws -> [String] {
        try await batches(of: log, from: position).batches.map(\.text)
    }
}
