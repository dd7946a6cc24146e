internal import ArgumentParser
internal import ClusterObservation
internal import LocalCluster
internal import WeChatSimulator

/// Repeats each fault under load and counts what callers and WeChat saw.
struct FaultsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "faults",
        abstract: "Fails the leader or Redis again and again, under 200 reads a second through HAProxy.",
        discussion: """
            Tokens live for a minute, so they rotate all the time, and every second fault strikes during a rotating \
            call. Exits with 1 if a promise is broken.
            """)

    @Argument(help: "The faults, one after the other.")
    var faults = ClusterFault.allCases

    @Option(help: "How often each is repeated.")
    var times = 10

    private static let plan = ClusterPlan(
        lifetime: .seconds(60), overlap: .seconds(20),
        apps: (0..<6).map { .init("wx-\($0)", .classic) } + [.init("wx-stable", .stable)])
    /// A classic token is due after 45 % of its life at the earliest, counted from before the call.
    private static let earliestDue = plan.lifetime * 0.45 - .seconds(1)

    func validate() throws {
        guard (1...100).contains(times) else { throw ValidationError("--times is from 1 to 100") }
    }

    func run() async throws {
        print(
            """
            | fault | times | failed reads | dead token served for | overlaps | rotations | repairs | needless | \
            leader after, median | max |
            |---|---|---|---|---|---|---|---|---|---|
            """)
        var kept: [Bool] = []
        for fault in faults {
            kept.append(
                try await Cluster.with(fault.adapt(Self.plan), program: BuiltProgram.path) {
                    try await measure(fault, on: $0)
                })
        }
        if kept.contains(false) { throw ExitCode(1) }
    }

    /// Prints one row, and returns whether every promise was kept.
    private func measure(_ fault: ClusterFault, on cluster: Cluster) async throws -> Bool {
        try await cluster.start()
        var (strikes, gaps): ([Duration], [Duration]) = ([], [])
        let load = try await cluster.underLoad { _ in
            for round in 1...times {
                // Mending the cluster clears this, so arm it in every round.
                try cluster.wechat.arm(.init(.delay, delayAfter: .milliseconds(300)), endpoint: .token)
                try await fault.prepare(cluster)
                if fault == .redisRestored { try await hold("tokens in the copy die", for: .seconds(25)) }
                if round.isMultiple(of: 2) { try await awaitRotatingCall(on: cluster) }
                strikes.append(cluster.wechat.now.sinceStart)
                gaps.append(try await fault.inflict(on: cluster).gap)
                try await hold("rotations resume", for: .seconds(.random(in: 8...9)))
            }
        }
        let (tally, overlaps, takeover) = (load.tally, Checker(cluster).overlaps, Spread(gaps))
        let dead = longestDeadService(in: load)
        let rotations = rotations(on: cluster, strikes: strikes)
        print(
            """
            | \(fault.rawValue) | \(times) | \(tally.failedReads) of \(tally.reads) | \(dead.milliseconds) | \
            \(overlaps) | \(rotations.all) | \(rotations.repairs) | \(rotations.needless) | \
            \(takeover.median.milliseconds) | \(takeover.most.milliseconds) |
            """)
        let isHarmless = tally.failedReads + overlaps + rotations.needless == 0 && dead <= .seconds(5)
        if !isHarmless { cluster.tellLogs(lines: 1000) }
        return isHarmless && fault.takeoverBound.map { takeover.most <= $0 } != false
    }

    private func awaitRotatingCall(on cluster: Cluster) async throws {
        let last = cluster.lastCall
        try await eventually("a rotating call is open", within: Self.plan.lifetime) {
            cluster.wechat.calls(after: last).contains { $0.endpoint == .token && $0.endedAt == nil }
        }
    }

    /// From the first to the last read that returned the same dead token.
    private func longestDeadService(in load: Load) -> Duration {
        Dictionary(grouping: load.reads.filter(\.isDead), by: \.token).values
            .map { $0[$0.count - 1].end - $0[0].start }.max() ?? .zero
    }

    /// A rotation before its time is a repair if a fault interrupted the previous call, and otherwise needless.
    private func rotations(on cluster: Cluster, strikes: [Duration]) -> (all: Int, repairs: Int, needless: Int) {
        let pairs = cluster.plan.apps.flatMap { app in
            let starts = cluster.wechat.calls(appID: app.id).filter { $0.endpoint == .token }
                .map(\.startedAt.sinceStart)
            return zip(starts, starts.dropFirst())
        }
        let early = pairs.filter { previous, next in next - previous < Self.earliestDue }
        let repairs = early.count { previous, _ in strikes.contains { abs(($0 - previous) / .seconds(1)) < 0.5 } }
        return (pairs.count, repairs, early.count - repairs)
    }
}

extension ClusterFault: ExpressibleByArgument {}
