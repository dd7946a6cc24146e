import Foundation
import KeeperCore
import RedisClient
import TestSupport
import Testing

@testable import CallLog
@testable import KeeperStore
@testable import Storage
@testable import StoreFixtures

extension StoreTests {
    /// Checks that optional features stay within their share of Redis's memory, and release it when Redis is full.
    @Suite struct Budget {
        private let start = ContinuousClock.now
        private let today = Int(Date.now.timeIntervalSince1970) / 86_400

        // MARK: Policy

        @Test func `a suspension lasts until ten minutes after the last error`() {
            var policy = RedisBudgetPolicy(configuredBytes: 32 << 20)
            policy.recordOutOfMemory(at: start)
            policy.recordOutOfMemory(at: start + .seconds(100))

            #expect(policy.budget(at: start + .seconds(699)) == RedisBudget(totalBytes: 0, isSuspended: true))
            #expect(policy.budget(at: start + .seconds(700)) == RedisBudget(totalBytes: 1 << 20))
        }

        @Test(arguments: [(2, 512), (3, 256), (20, 256)])
        func `each further suspension halves the budget, down to a floor`(count: Int, expectedKB: Int) {
            var policy = RedisBudgetPolicy(configuredBytes: 32 << 20)
            for index in 0..<count {
                policy.recordOutOfMemory(at: start + .seconds(1000) * index)
            }

            #expect(policy.budget(at: start + .seconds(1000) * count) == RedisBudget(totalBytes: expectedKB << 10))
        }

        @Test(arguments: [(60, 64, 1), (32, 64, 16), (900, 1024, 32), (60, nil, 32)] as [(Int, Int?, Int)])
        func `the budget is restored when Redis has free memory`(usedMB: Int, limitMB: Int?, expectedMB: Int) {
            var policy = RedisBudgetPolicy(configuredBytes: 32 << 20)
            policy.record(RedisBudgetPolicy.Memory(used: 64 << 20, limit: 64 << 20))
            policy.recordOutOfMemory(at: start)

            policy.record(RedisBudgetPolicy.Memory(used: usedMB << 20, limit: limitMB.map { $0 << 20 }))

            #expect(policy.budget(at: start + .seconds(600)) == RedisBudget(totalBytes: expectedMB << 20))
        }

        @Test(arguments: [(60, 128, false), (60, nil, false), (60, 70, true), (10, 64, true)] as [(Int, Int?, Bool)])
        func `only a much higher maxmemory ends a suspension early`(usedMB: Int, limitMB: Int?, isSuspended: Bool) {
            var policy = RedisBudgetPolicy(configuredBytes: 32 << 20)
            policy.record(RedisBudgetPolicy.Memory(used: 64 << 20, limit: 64 << 20))
            policy.recordOutOfMemory(at: start)

            policy.record(RedisBudgetPolicy.Memory(used: usedMB << 20, limit: limitMB.map { $0 << 20 }))

            #expect(policy.budget(at: start).isSuspended == isSuspended)
        }

        // MARK: In Redis

        @Test func `a lower maxmemory lowers the budget and shortens the call log`() async throws {
            try await withRedis { store, server in
                let traffic = RedisTrafficStore(in: store.session)
                async let _ = traffic.run()
                try await fill(traffic)

                try await server.send(line: "CONFIG SET maxmemory 12mb")

                try await eventually("the budget shrinks") {
                    store.session.budget.value == RedisBudget(totalBytes: 3 << 20)
                }
                try await eventually("the call log shrinks") { try await bytes(in: server) <= 768 << 10 }
                await traffic.close()
            }
        }

        @Test(arguments: Backend.servers)
        func `the call log drops its oldest data to stay within its share`(backend: Backend) async throws {
            try await withRedisServer(program: backend.rawValue) { server in
                try await withStore(.address(server.endpoint), budgetBytes: 1 << 20) { store in
                    let traffic = RedisTrafficStore(in: store.session)
                    try await fill(traffic)

                    #expect(try await bytes(in: server) <= 256 << 10)
                    #expect(try await traffic.batches(of: .failed, from: 0).batches.last?.position == 100)
                    #expect(try await traffic.allRows(day: today).count == 100)
                    #expect(try await traffic.allRows(day: today - 30).isEmpty)
                    await traffic.close()
                }
            }
        }

        @Test(arguments: Backend.servers)
        func `the call log is deleted when Redis is full, even if INFO is denied`(backend: Backend) async throws {
            try await withRedis(program: backend.rawValue) { store, server in
                let traffic = RedisTrafficStore(in: store.session)
                async let _ = traffic.run()
                try await fill(traffic)
                let info = try await server.send("INFO", "memory").text
                let used = try #require(info.firstMatch(of: /used_memory:(\d+)/).flatMap { Int($0.1) })
                try await server.send(line: "ACL SETUSER default -info")
                try await server.send(line: "CONFIG SET maxmemory \(used - 500_000)")

                await #expect(throws: rejected(.outOfMemory)) { try await store.tick() }

                #expect(store.session.budget.value == RedisBudget(totalBytes: 0, isSuspended: true))
                try await eventually("the call log is deleted") { try await server.send("DBSIZE").integer == 0 }
                try await eventually("the lease is taken") { (try? await store.tick())?.isHeld == true }
                await #expect(throws: rejected(.outOfMemory)) { try await traffic.append("x", count: 1, to: .failed) }
                await traffic.close()
            }
        }

        @Test func `the coverage begins after the newest data that was dropped to save room`() async throws {
            try await withRedisServer { server in
                try await withStore(.address(server.endpoint), budgetBytes: 1 << 20) { store in
                    let traffic = RedisTrafficStore(in: store.session)
                    let now = Int(Date.now.timeIntervalSince1970)
                    let longAgo = now - 40 * 86_400
                    for name in ["usage:since", "seen:since"] {
                        try await server.send("SET", key(name), "\(longAgo)")
                    }
                    try await traffic.count(["a"], day: today)
                    _ = try await traffic.replace([RecordSwap(id: "a", old: "", new: "seen")])
                    #expect(try await traffic.coverage() == TrafficCoverage(usageSince: longAgo, keyUsesSince: longAgo))

                    try await fill(traffic)

                    let coverage = try await traffic.coverage()
                    #expect(coverage.keyUsesSince >= now)
                    for day in today - 30..<today {
                        let isKept = try await !traffic.allRows(day: day).isEmpty
                        #expect(coverage.includes(BeijingDay(number: day)) == isKept)
                    }
                    await traffic.close()
                }
            }
        }

        /// Writes about 2 MB: batches in every log, 31 days of usage, and usage records for 300 keys.
        private func fill(_ traffic: RedisTrafficStore) async throws {
            for log in TrafficLog.allCases {
                for number in 1...100 {
                    try await traffic.append(String(repeating: "x", count: 5000) + "\(number)", count: 1, to: log)
                }
            }
            for day in today - 30...today {
                try await traffic.count((1...100).map { "row-\($0)" }, owner: "shop", day: day)
            }
            let text = String(repeating: "x", count: 700)
            for hundred in 1...3 {
                let ids = (1...100).map { "\(hundred)-\($0)" }
                _ = try await traffic.replace(ids.map { RecordSwap(id: $0, old: "", new: text) })
            }
        }

        /// Returns the memory usage of all keys, as reported by Redis.
        private func bytes(in server: RedisServer) async throws -> Int64 {
            let script = try TestProgram.source("memory_usage.lua")
            return try #require(await server.send("EVAL", script, "0").integer)
        }
    }
}
