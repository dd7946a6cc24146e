internal import ClusterObservation
internal import Foundation
internal import JSONReading
internal import LocalCluster
internal import WeChatSimulator

/// One cluster, from its cold start to its steady state.
struct Measurement {
    /// So many calls to WeChat a leader has in flight at most.
    static let callsAtOnce = 64

    /// From the start of the first node until every node serves every token.
    let coldStart: Duration
    /// Of that node which has most, in the steady state.
    let memory: ProcessTable.Memory
    /// The resident bytes of a node after 64 connections have read all apps in turn.
    let afterReads: Int
    /// What Redis executes a second, scripts counted as one.
    let commandsPerSecond: Double
    /// What people and their tools are shown.
    let answers: [AnswerCost]
    /// After the steady state.
    let refill: Refill

    init(apps count: Int, latency: Duration, watch: Duration, eventLoops: Int?) async throws {
        var plan = ClusterPlan(apps: (0..<count).map { ClusterPlan.App("wx-\(100_000 + $0)", .stable) })
        plan.eventLoops = eventLoops
        plan.logLevel = "warning"
        (coldStart, memory, afterReads, commandsPerSecond, answers, refill) = try await Cluster.with(
            plan, program: try BuiltProgram.path
        ) { cluster in
            try cluster.wechat.arm(.init(.delay, delayBefore: latency))
            try await cluster.redis.start()
            let start = ContinuousClock.now
            for node in cluster.nodes { try await node.start() }
            let patience = latency * count / Self.callsAtOnce * 2 + .seconds(60)
            for node in cluster.nodes {
                try await eventually("\(node.name) serves every app", within: patience, every: .milliseconds(100)) {
                    await Self.wellApps(of: node) == count
                }
            }
            let coldStart = ContinuousClock.now - start
            try await hold("the leader finishes writing the history", for: .seconds(3))
            let before = try await Self.commands(of: cluster)
            let watchedFrom = ContinuousClock.now
            try await hold("the steady state", for: watch)
            let commands = try await Self.commands(of: cluster) - before
            let seconds = (ContinuousClock.now - watchedFrom) / .seconds(1)
            let memories = try cluster.nodes.map { try ProcessTable.memory(of: try $0.process.processID) }
            guard let most = memories.max(by: { $0.now < $1.now }) else { preconditionFailure("there is no node") }
            let afterReads = try await Self.memoryAfterReads(of: cluster, for: watch)
            let answers = try await AnswerCost.all(of: cluster.nodes[0], key: cluster.secrets.operate)
            let refill = try await Refill(of: cluster, apps: count)
            return (coldStart, most, afterReads, Double(commands) / seconds, answers, refill)
        }
    }

    private static func memoryAfterReads(of cluster: Cluster, for length: Duration) async throws -> Int {
        let node = cluster.nodes[0]
        let server = ReadServer(
            name: node.name, port: node.port, authorization: "Bearer \(cluster.secrets.shop)", process: try node.process
        )
        let questions = try Wrk.Questions(cluster.plan.apps.map { "/token?appid=\($0.id)" }, in: cluster.folder)
        _ = try await Wrk(questions: questions, connections: 64, seconds: Int(length / .seconds(1))).ask(server)
        return try ProcessTable.memory(of: node.process.processID).now
    }

    /// How many apps a node counts as well.
    private static func wellApps(of node: ClusterNode) async -> Int {
        struct Health: Decodable {
            struct Apps: Decodable {
                let well: Int
            }
            let apps: Apps
        }
        guard let answer = try? await ask(node.port, .get("/health")) else { return 0 }
        return (try? JSONReader.read(Health.self, from: answer.body.utf8))?.apps.well ?? 0
    }

    /// Commands that Redis has executed for clients: what a script calls is not among them, nor is our own question.
    private static func commands(of cluster: Cluster) async throws -> Int {
        let text = try await cluster.redis.run("INFO", "commandstats")
        return text.split(whereSeparator: \.isNewline).reduce(0) { sum, line in
            guard let fields = line.wholeMatch(of: /cmdstat_eval.*:calls=(\d+),.*/) else { return sum }
            return sum + (Int(fields.1) ?? 0)
        }
    }
}
