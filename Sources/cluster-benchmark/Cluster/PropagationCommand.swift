internal import ArgumentParser
internal import ClusterObservation
internal import LocalCluster
internal import WeChatSimulator

/// Measures how soon a new token is served by every node.
struct PropagationCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "propagation", abstract: "How soon a new token reaches every node of an idle cluster.",
        discussion: "Exits with 1 if the p99 from the leader to the followers is above 10 ms.")

    @Option(help: "How many tokens are replaced, ten a second.")
    var times = 500

    func validate() throws {
        guard (1...5000).contains(times) else { throw ValidationError("--times is from 1 to 5000") }
    }

    func run() async throws {
        // A short overlap lets an operator replace a token again soon.
        let plan = ClusterPlan(overlap: .seconds(5), apps: (0..<50).map { .init("wx-\($0)", .classic) })
        try await Cluster.with(plan, program: BuiltProgram.path) { cluster in
            try await cluster.start()
            // Gives the watchers time to connect before the token is issued.
            try cluster.wechat.arm(.init(.delay, delayBefore: .milliseconds(20)), endpoint: .token)
            let leader = try await cluster.awaitLeader()
            var rotations: [Rotation] = []
            for turn in 0..<times {
                try await hold("the cluster is idle", for: .milliseconds(70))
                rotations.append(try await cluster.rotate(plan.apps[turn % plan.apps.count], by: leader))
            }
            let propagation = Spread(rotations.map(\.propagation))
            print(
                """
                | a new token | times | median | p99 | max |
                |---|---|---|---|---|
                | from the leader's answer to every follower | \(propagation.cells)
                | from WeChat to every node | \(Spread(rotations.map(\.everywhere)).cells)
                """)
            if propagation.p99 > .milliseconds(10) { throw ExitCode(1) }
        }
    }
}

/// When a new token was where.
struct Rotation: Sendable {
    /// From the leader's answer to whoever asked for it until every follower served it too.
    let propagation: Duration
    /// From the moment in which WeChat issued it until every node served it.
    let everywhere: Duration
}

extension Cluster {
    /// Has an operator replace the token of an app, and watches it reach every node.
    func rotate(_ app: ClusterPlan.App, by leader: ClusterNode) async throws -> Rotation {
        let old = try await token(of: app, from: leader.port)
        let last = lastCall
        return try await withThrowingTaskGroup(of: ContinuousClock.Instant.self) { group in
            for node in nodes where node !== leader {
                let (port, key) = (node.port, secrets.shop)
                group.addTask {
                    try await TokenWatch.arrival(after: old, at: "/token?appid=\(app.id)", key: key, port: port)
                }
            }
            let answer = try await operate("refresh", ["appid": app.id], at: leader.port)
            let answered = ContinuousClock.now
            guard answer.status == 200, let token = answer.token, token != old else {
                throw NotMeasured("a refresh of \(app.id) was answered \(answer.status): \(answer.fields.errcode ?? 0)")
            }
            let latest = try await group.reduce(answered) { max($0, $1) }
            return Rotation(propagation: latest - answered, everywhere: latest - (try issue(of: app, after: last)))
        }
    }

    /// When WeChat issued the token that it was asked for after a call.
    private func issue(of app: ClusterPlan.App, after last: Int) throws -> ContinuousClock.Instant {
        let calls = wechat.calls(after: last).filter { $0.appID == app.id && $0.outcome == .issued }
        guard let issued = calls.last?.processedAt else { throw NotMeasured("WeChat issued no token of \(app.id)") }
        // Two clocks of one rate: what lies between them is found by reading both.
        return .now - (wechat.now.sinceStart - issued.sinceStart)
    }
}

/// Something did not happen as it must, so there is no figure.
struct NotMeasured: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}
