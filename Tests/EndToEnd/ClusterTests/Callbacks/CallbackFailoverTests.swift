import TestSupport
import Testing
import WeChatSimulator

/// In long-run mode, these tests send 4,000 pushes and outages last up to five minutes.
///
/// They run one at a time, because each keeps much of a core busy.
@Suite(.throttled, .serialized) struct CallbackFailoverTests {
    private let count = isLongRun ? 4_000 : 80
    /// At 50 a second, the load saturates two cores and starves the other suites.
    private let perSecond = isLongRun ? 20 : 8
    /// Each response that a pull subscriber misses delays its events by a minute.
    private let deliveryTimeout = Duration.seconds(isLongRun ? 600 : 200)
    private let subscriberDowntime = Duration.seconds(isLongRun ? 60 : 5)

    @Test func `a healthy cluster deduplicates pushes that WeChat retries`() async throws {
        try await withLoad { _, load in
            try await pushWithoutOverloading(load, count: count, .init { $0.overlaps = true })

            try await load.waitForAllEvents(within: deliveryTimeout)
            #expect(load.acknowledgedCount == count)
            #expect(load.replyCount == count)
            // A node that stalls for half a second treats Redis as unavailable, and may repeat an event. Without
            // deduplication, most events would be repeated.
            #expect(load.duplicateCount <= 4)
        }
    }

    @Test func `acknowledged events survive failures of the leader, Redis and the subscriber`() async throws {
        try await withLoad {
            $0.leaseTTL = .seconds(3)
            $0.redis = .sentinel
        } do: { cluster, load in
            try await push(
                load,
                injecting: {
                    let leader = try await cluster.leader()
                    await leader.kill()
                    try await Task.sleep(for: .seconds(2))
                    await cluster.redis.stop()
                    // If the leader had not yet queued an event in Redis, its disk has the only copy.
                    try await leader.start()
                }
            )
        }
    }

    /// The old master briefly keeps accepting writes, and a replica keeps acknowledging them.
    @Test func `no event is lost in a manual Redis failover`() async throws {
        try await withLoad {
            $0.redis = .sentinel
        } do: { cluster, load in
            try await push(
                load,
                injecting: {
                    try await eventually("Sentinel fails over", every: .milliseconds(500)) {
                        try await cluster.sentinel?.sentinels[0].run("SENTINEL", "FAILOVER", SentinelSet.name) == "OK"
                    }
                }
            )
        }
    }

    @Test func `a single node loses no event when it is killed`() async throws {
        try await withLoad {
            $0.nodes = 1
            $0.isSingleNode = true
            $0.balancers = []
        } do: { cluster, load in
            try await push(
                load,
                injecting: {
                    await cluster.nodes[0].kill()
                    try await cluster.recover()
                }
            )
        }
    }

    @Test func `pushes are acknowledged during a Redis outage and delivered afterwards`() async throws {
        try await withLoad { cluster, load in
            let seconds = isLongRun ? 300 : 5
            await cluster.redis.stop()
            try await pushWithoutOverloading(load, count: seconds * perSecond)
            #expect(load.acknowledgedCount == seconds * perSecond)
            #expect(load.replyCount == seconds * perSecond)

            try await cluster.redis.start()
            try await load.waitForAllEvents(within: deliveryTimeout)
            #expect(load.duplicateCount == 0)
        }
    }

    /// Sends pushes, injects `fault` while the subscribers are down, and expects every acknowledged event to arrive.
    private func push(_ load: CallbackLoad, injecting fault: () async throws -> Void) async throws {
        async let pushing: Void = load.push(count, perSecond: perSecond)
        try await eventually("pushes arrive") { load.acknowledgedCount > count / 10 }
        await load.stopSubscribers()
        let returnTime = ContinuousClock.now + subscriberDowntime
        try await fault()
        try await Task.sleep(until: returnTime)
        try await load.startSubscribers()
        if isLongRun {
            try await load.waitForAllEvents(within: deliveryTimeout)
            print("backlog drained in \(ContinuousClock.now - returnTime)")
        }
        try await pushing

        // How many pushes fail during the fault depends on the machine, but none may fail afterwards.
        let earlierCount = load.acknowledgedCount
        try await pushWithoutOverloading(load, count: 10)
        #expect(load.acknowledgedCount == earlierCount + 10)

        if !isLongRun {
            try await load.retryNow()
        }
        try await load.waitForAllEvents(within: deliveryTimeout)
        print("acknowledged \(load.acknowledgedCount), duplicates \(load.duplicateCount)")
    }

    /// Sends pushes that must all succeed.
    ///
    /// At a fixed rate, they would pile up on a slow machine until they miss WeChat's five seconds.
    private func pushWithoutOverloading(
        _ load: CallbackLoad,
        count: Int,
        _ options: SimulatedPusher.Options = .init()
    ) async throws {
        try await load.push(count, perSecond: perSecond, maxConcurrent: 2, options)
    }

    private func withLoad(
        _ change: (inout ClusterPlan) -> Void = { _ in },
        do body: (Cluster, CallbackLoad) async throws -> Void
    ) async throws {
        var plan = ClusterPlan()
        plan.balancers = [.haproxy]
        plan.leaseTTL = generousLeaseTTL
        change(&plan)
        try await Cluster.with(plan) { cluster in
            try await CallbackLoad.with(cluster) { try await body(cluster, $0) }
        }
    }
}
