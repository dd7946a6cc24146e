import CallLog
import FoundationEssentials
import Testing

@testable import StoreFixtures

extension StoreTests {
    /// Checks that the Redis, Valkey and SQLite traffic stores behave the same.
    @Suite struct TrafficConformanceTests {
        @Test(arguments: Backend.all)
        func `each log retains the batches that hold its last 10,000 entries`(backend: Backend) async throws {
            try await backend.withTraffic { store in
                try await store.append("failure", count: 1, to: .failed)
                try await store.append("first", count: 1, to: .succeeded)
                try await store.append("second", count: 9999, to: .succeeded)
                #expect(try await store.texts(of: .succeeded) == ["first", "second"])

                try await store.append("third", count: 1, to: .succeeded)
                let page = try await store.batches(of: .succeeded, from: 0)
                #expect(page.batches.map(\.position) == [10_000, 10_001])
                #expect(try await store.texts(of: .succeeded, from: 10_001) == ["third"])
                #expect(try await store.texts(of: .failed) == ["failure"])
            }
        }

        @Test(arguments: Backend.all)
        func `a log page is limited by both batch count and size`(backend: Backend) async throws {
            try await backend.withTraffic { store in
                for number in 1...201 {
                    try await store.append("\(number)", count: 1, to: .succeeded)
                }
                for number in 1...4 {
                    try await store.append(String(repeating: "\(number)", count: 100_000), count: 1, to: .failed)
                }

                for (log, count) in [(TrafficLog.succeeded, 200), (.failed, 3)] {
                    let first = try await store.batches(of: log, from: 0)
                    let second = try await store.batches(of: log, from: count)
                    #expect(first.batches.count == count)
                    #expect(first.hasMore)
                    #expect(second.batches.map(\.position) == [count, count + 1])
                    #expect(!second.hasMore)
                }
            }
        }

        @Test(arguments: Backend.all)
        func `increments are summed per day`(backend: Backend) async throws {
            try await backend.withTraffic { store in
                let row = UsageRow(id: "a", label: "x+/=", counts: UsageCounts(calls: 3 << 32, failed: 2, reads: 1))
                for day in [1, 1, 2] {
                    _ = try await store.add([UsageRow.Increment(row, owner: "shop", limit: 10)], day: day)
                }

                #expect(
                    try await store.allRows(day: 1)["a"]?.counts == UsageCounts(calls: 6 << 32, failed: 4, reads: 2)
                )
                #expect(try await store.allRows(day: 2) == ["a": row])
                #expect(try await store.allRows(day: 3).isEmpty)
            }
        }

        @Test(arguments: Backend.all)
        func `paging returns all rows for a day`(backend: Backend) async throws {
            try await backend.withTraffic { store in
                for hundred in 0..<7 {
                    try await store.count((0..<100).map { "row-\(hundred)-\($0)" })
                }
                #expect(try await store.usage(day: 1, cursor: nil).rows.count < 700)
                #expect(try await store.allRows().count == 700)
            }
        }

        @Test(arguments: Backend.all)
        func `an owner gets half of the free rows, and the total is capped`(backend: Backend) async throws {
            try await backend.withTraffic { store in
                let ids = { (prefix: String) in (1...8).map { "\(prefix)\($0)" } }

                let rejected = try await store.count(ids("a"), owner: "a", limit: 8)
                #expect(rejected == ["a5", "a6", "a7", "a8"])
                #expect(try await store.count(ids("b"), owner: "b", limit: 8).count == 6)
                #expect(try await store.count(ids("c"), limit: 8).count == 6)
                // An existing row is still incremented after the limit is reached.
                #expect(try await store.count(["a1"], owner: "a", limit: 8).isEmpty)
                #expect(try await store.allRows().count == 8)
            }
        }

        @Test(arguments: Backend.all)
        func `a new store covers only the time since it was created`(backend: Backend) async throws {
            let start = Int(Date.now.timeIntervalSince1970)
            try await backend.withTraffic { store in
                try await store.count(["a"])
                let coverage = try await store.coverage()
                let now = Int(Date.now.timeIntervalSince1970)

                #expect((start...now).contains(coverage.usageSince))
                #expect(coverage.startOfUses(ofKeyCreatedAt: nil, at: now) == coverage.keyUsesSince)
                #expect(coverage.startOfUses(ofKeyCreatedAt: start - 1, at: now) == coverage.keyUsesSince)
                #expect(coverage.startOfUses(ofKeyCreatedAt: now, at: now) == nil)
                #expect(coverage.startOfUses(ofKeyCreatedAt: nil, at: now + 90 * 86_400) == nil)
            }
        }

        @Test(arguments: Backend.all)
        func `key usage is replaced only if the old value matches`(backend: Backend) async throws {
            try await backend.withTraffic { store in
                _ = try await store.replace([RecordSwap(id: "a", old: "", new: "first")])
                let late = [
                    RecordSwap(id: "a", old: "", new: "lost"),
                    RecordSwap(id: "b", old: "", new: "other"),
                ]
                #expect(try await store.replace(late) == ["a"])
                #expect(try await store.keyUses(of: ["a", "none", "b"]) == ["first", "", "other"])
            }
        }
    }
}
