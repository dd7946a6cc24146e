import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

// Suites run side by side, and the tests of each in turn, which bounds the number of clusters at once.

let stable = "wxstable"
let classic = "wxclassic"
/// In seconds; only a long run has the machine to itself.
let allowedDeadTime = isLongRun ? 5.0 : 30

/// Runs `body` with a cluster that logs all it can; no test may cause overlapping calls or a secret in any log.
func withCluster(
    _ change: (inout Cluster.Plan) -> Void = { _ in },
    sourceLocation: SourceLocation = #_sourceLocation,
    do body: (Cluster) async throws -> Void
) async throws {
    var plan = Cluster.Plan(change)
    plan.arguments = ["--log-level", "trace"]
    try await Cluster.with(plan) { cluster in
        do { try await body(cluster) } catch {
            let logs = cluster.nodes.map { $0.log.split(separator: "\n").suffix(15).joined(separator: "\n") }
            Issue.record(error, "\(logs.joined(separator: "\n\n"))", sourceLocation: sourceLocation)
        }
        #expect(cluster.wechat.overlaps.isEmpty, sourceLocation: sourceLocation)
        let leaks = try await cluster.linesWithSecrets(in: cluster.sandbox.output)
        #expect(leaks == "", sourceLocation: sourceLocation)
    }
}

/// Waits until a GET of `target` returns something that contains `text`.
func eventually(_ endpoint: Endpoint, shows text: String, at target: String = "/status") async throws {
    var body = ""
    try await eventually("\(target) shows \(text): \(body)", every: .milliseconds(250)) {
        body = try await endpoint.get(target).text
        return body.contains(text)
    }
}

extension Cluster {
    /// How often a node has become the leader.
    var terms: Int { nodes.map(\.log).joined().ranges(of: "took the lease").count }

    func linesWithSecrets(in text: String) async throws -> String {
        let secrets =
            [plan.key, plan.callerKey, plan.clusterSecret] + plan.apps.map(\.secret)
            + wechat.calls.compactMap(\.credential)
        let file = try sandbox.write(secrets.joined(separator: "\n"), to: "secrets")
        return try await Finished(running: "grep", ["-aFf", file], input: text).output
    }

    func follower() async throws -> Node { try await leader() === nodes[0] ? nodes[1] : nodes[0] }

    /// Expects that readers notice nothing of `body`, and that it costs at most that many rotations.
    func expectUnnoticed(
        rotations: Int = 0,
        sourceLocation: SourceLocation = #_sourceLocation,
        _ body: () async throws -> Void
    ) async {
        let recording = await Recorder.record(self, readsPerSecond: 10) { _ in try await body() }
        let violations = recording.violations(rotations: rotations, allowedDeadTime: allowedDeadTime)
        #expect(violations == [], sourceLocation: sourceLocation)
    }

    /// Edits every node's configuration and sends SIGHUP.
    func reload(replacing old: String, with new: String) throws {
        for node in nodes {
            try node.configure(replacing: old, with: new)
            node.send(.hangUp)
        }
    }

    /// Sends Redis a command fifty times a second until the test ends.
    func keepSending(_ command: String...) async throws {
        try await sandbox.start("redis-cli", ["-p", "\(redis.port)", "-r", "-1", "-i", "0.02"] + command)
    }

    /// Has the nodes, which must not run yet, post alarms to the simulator: they end up in `wechat.messages`.
    func collectAlarms() throws {
        wechat.put(SimulatedApp(id: "robot", secret: "unused"))
        wechat.rotateExternally("robot")
        let url = "\(wechat.url)/cgi-bin/message/send?access_token=\(wechat.token(of: "robot") ?? "")"
        try reload(replacing: "clients:", with: "alarms: { format: wecom, webhook: { value: '\(url)' } }\nclients:")
    }

    var alarms: String { wechat.messages.map { String(repeating: $0.key, count: $0.value) }.joined() }
}
