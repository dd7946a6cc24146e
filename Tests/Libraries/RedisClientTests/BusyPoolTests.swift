import FoundationEssentials
import RedisClient
import TestSupport
import Testing
import Threads

/// Busy routes can fill the cooperative pool, and the lease must still get a new connection.
///
/// Each test has its own process, because a full pool would stall the other tests.
@Suite(.throttled, .serialized) struct BusyPoolTests {
    @Test func `a server is reached while the pool is full`() async {
        await #expect(processExitsWith: .success) {
            try await withFakeServer([]) { try await connectWhilePoolIsFull(to: .address($0)) }
        }
    }

    @Test func `a master is found through Sentinel while the pool is full`() async {
        await #expect(processExitsWith: .success) {
            try await withFakeServer([]) { master in
                let reply = "*2\r\n+config-epoch\r\n+1\r\n*2\r\n+127.0.0.1\r\n+\(master.port)\r\n"
                try await withFakeServer([reply]) { sentinel in
                    try await connectWhilePoolIsFull(to: .sentinel(master: "m", sentinels: [sentinel], server: master))
                }
            }
        }
    }

    @Test func `a slot's master is found behind a silent seed while the pool is full`() async {
        await #expect(processExitsWith: .success) {
            try await withFakeServer([]) { silentSeed in
                try await withSeed(naming: "a", actualID: "a", probeReply: ":0") { seed, _ in
                    try await connectWhilePoolIsFull(to: .cluster(seeds: [silentSeed, seed]))
                }
            }
        }
    }
}

/// Like the lease, this runs outside the pool.
private func connectWhilePoolIsFull(to route: RedisRoute) async throws {
    try await withTaskExecutorPreference(TaskThread()) { @concurrent in
        let deadline = ContinuousClock.now + .seconds(10)
        let tasks = fillPool(until: deadline + .seconds(1))
        defer {
            for task in tasks {
                task.cancel()
            }
        }

        // On a busy machine, a step of an attempt may time out.
        let link = RedisMaster(route: route, probeKey: "a").mainLink
        while (try? await link.connection(before: deadline)) == nil {
            try #require(.now < deadline)
        }
    }
}

/// Queues more tasks than the pool has threads.
///
/// They spin, because the pool replaces threads that sleep.
private func fillPool(until deadline: ContinuousClock.Instant) -> [Task<Void, Never>] {
    (0..<8 * ProcessInfo.processInfo.activeProcessorCount).map { _ in
        Task {
            while !Task.isCancelled, .now < deadline {}
        }
    }
}
