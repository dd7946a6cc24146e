import FoundationEssentials
import KeeperCore
import WeChatSimulator

/// Runs every kind of load against a temporary cluster while injecting faults from a ``StormSchedule``.
package struct StormDrill: Sendable {
    package static let name = "storm"
    package static let summary =
        "Concurrent reads, calls, logins, pushes and changes under random faults. Not included in 'all'."
    /// Lower than in the other drills, so that several storms can share two cores even in a debug build.
    package static let defaultReadsPerSecond = 10

    /// Allows time to drain a backlog, plus two one-minute redelivery timeouts.
    private static let deliveryTimeout = Duration.seconds(180)

    let seed: UInt64
    let duration: Duration
    let redis: RedisTopology
    private let options: Drill.Options

    /// Creates a storm that keeps starting new rounds of faults until `duration` has elapsed.
    package init(seed: UInt64, duration: Duration, redis: RedisTopology, options: Drill.Options) {
        self.seed = seed
        self.duration = duration
        self.redis = redis
        self.options = options
    }

    /// Runs the storm, repairs everything, waits up to three minutes for events, and checks every guarantee.
    ///
    /// Every failure is reported in the result, even a cluster that fails to start.
    package func run() async -> StormResult {
        var result = StormResult(storm: self)
        do {
            try await Cluster.with(plan) { cluster in
                defer { result.logs = cluster.nodes.map { "==> node \($0.name)\n\($0.log)" }.joined() }
                try await CallbackLoad.with(cluster) { callbacks in
                    try await run(on: cluster, callbacks: callbacks, result: &result)
                }
            }
        } catch {
            result.errors.append("\(error)")
        }
        return result
    }

    private func run(on cluster: Cluster, callbacks: CallbackLoad, result: inout StormResult) async throws {
        let changes = try await ChangeLoad(cluster)
        var faults = StormFaults(cluster: cluster, callbacks: callbacks)

        result.start = .now
        result.recording = await Recorder.record(
            cluster,
            readsPerSecond: options.readsPerSecond,
            calls: Recorder.Calls(app: StormSchedule.classicApps[0], perSecond: options.callsPerSecond),
            checks: [.login(to: StormSchedule.stableApp, in: cluster)],
            otherLoads: [pushLoad(to: callbacks)] + operatorLoads(changes)
        ) { recorder in
            var schedule = StormSchedule(seed: seed, redis: redis, balancer: options.balancer)
            let end = ContinuousClock.now + duration
            while .now < end || schedule.hasRequiredRounds {
                try await faults.apply(schedule.nextRound(), recorder)
            }
            try await faults.end(recorder)
        }
        result.changes = changes.acknowledgedCount
        result.pushes = callbacks.acknowledgedCount
        result.replies = callbacks.replyCount

        // If the storm was aborted, the cluster was never repaired, so we cannot count anything as lost.
        guard result.recording.error == nil else { return }
        try? await callbacks.waitForAllEvents(within: Self.deliveryTimeout)
        result.lostEvents = callbacks.missingCounts
        result.repeatedEvents = callbacks.duplicateCount
        result.lostChanges = try await changes.lostChanges()
    }

    /// Tokens are valid for four minutes, so that scheduled renewals also happen during faults.
    private var plan: ClusterPlan {
        var plan = ClusterPlan()
        plan.apps = StormSchedule.classicApps.map { LabApp($0, .classic) } + [LabApp(StormSchedule.stableApp)]
        // These two never get a forced refresh, so their tokens last long enough to be renewed.
        plan.apps += [LabApp("wxclassic3", .classic), LabApp("wxstable2")]
        // A long storm reports more tokens than WeChat would check in a day.
        for index in plan.apps.indices {
            plan.apps[index].simulated.callsPerDay = [:]
        }
        plan.lifetime = .seconds(240)
        plan.overlap = .seconds(60)
        plan.latency = .milliseconds(50)
        plan.relays = [.redis, .wechat]
        plan.redis = redis
        plan.hasTLS = options.hasTLS
        plan.balancers = [options.balancer]
        plan.hasLongTimeouts = options.hasLongTimeouts
        return plan
    }

    /// Sends two pushes per second, with retries on timeout.
    ///
    /// Every fourth push is sent twice concurrently.
    private func pushLoad(to callbacks: CallbackLoad) -> Recorder.Load {
        Recorder.Load(period: .milliseconds(500), maxConcurrent: 64) { number in
            _ = try? await callbacks.pushOne(SimulatedPusher.Options { $0.overlaps = number.isMultiple(of: 4) })
        }
    }

    private func operatorLoads(_ changes: ChangeLoad) -> [Recorder.Load] {
        ChangeLoad.Operator.allCases.map { actor in
            Recorder.Load(period: .seconds(7), maxConcurrent: 1) { round in
                await changes.operate(as: actor, round: round)
            }
        }
    }
}
