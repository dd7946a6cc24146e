import CurlClient
import Drills
import KeeperCore
import Localization
import Synchronization
import WeChatSimulator

/// Puts a cluster under load and makes a ``Recording``.
package final class Recorder: Sendable {
    /// Messages to send through the gateway alongside the reads.
    package struct Calls: Sendable {
        let app: String
        let perSecond: Int

        package init(app: String, perSecond: Int) {
            self.app = app
            self.perSecond = perSecond
        }
    }

    /// Additional work that runs as long as the reads do, and records its own results.
    package struct Load: Sendable {
        let period: Duration
        let maxConcurrent: Int
        /// Called with consecutive numbers, starting at 1.
        let action: @Sendable (_ number: Int) async -> Void
    }

    /// How long the load runs before and after the fault.
    private static let margin = Duration.milliseconds(500)
    /// Without a limit, the TLS handshakes of new connections would overwhelm a busy machine.
    private static let maxConcurrentRequests = 64
    /// The senders of calls and checks, each with its own connections.
    ///
    /// Behind a TCP balancer, keep-alive connections show whether callers leave an unready node. But they also leave it
    /// after a timeout, so only new connections show whether the balancer still uses that node.
    private static let callers = (0..<7).map { CurlClient(usesKeepAlive: $0.isMultiple(of: 2)) }

    private let cluster: Cluster
    /// The start of the load, on the simulator's clock.
    private let origin: Instant
    private let recording = Mutex(Recording())
    /// The index in `recording.faults` of each target's current fault.
    private let activeFaults = Mutex<[String: Int]>([:])
    private let pacer = Pacer()

    /// Reads each app's token in turn while `body` runs, and for half a second before and after.
    ///
    /// Reads and calls go through the first balancer, or to all nodes if there is none. If `body` throws, the error
    /// becomes part of the recording. With `samplesRoles`, each node's role is polled ten times a second for the
    /// report's timeline.
    package static func record(
        _ cluster: Cluster,
        readsPerSecond: Int,
        calls: Calls? = nil,
        checks: [Check] = [],
        otherLoads: [Load] = [],
        samplesRoles: Bool = false,
        during body: (Recorder) async throws -> Void
    ) async -> Recording {
        let recorder = Recorder(cluster)
        await withDiscardingTaskGroup { group in
            group.addTask { await recorder.keepReading(perSecond: readsPerSecond) }
            if let calls {
                group.addTask { await recorder.keepCalling(calls) }
            }
            for check in checks {
                group.addTask { await recorder.keepRunning(check, pacedBy: recorder.pacer) }
            }
            for load in otherLoads {
                group.addTask {
                    await recorder.pacer.run(every: load.period, maxConcurrent: load.maxConcurrent, load.action)
                }
            }
            for node in cluster.nodes where samplesRoles {
                group.addTask { await recorder.keepSamplingRole(of: node) }
            }

            do {
                try await Task.sleep(for: margin)
                try await body(recorder)
                try await Task.sleep(for: margin)
            } catch {
                recorder.recording.withLock { $0.error = "\(error)" }
            }
            recorder.recording.withLock { $0.length = recorder.now }
            recorder.pacer.stop()
        }
        return recorder.finish()
    }

    private init(_ cluster: Cluster) {
        self.cluster = cluster
        self.origin = cluster.wechat.now
    }

    /// Marks this moment on the timeline.
    func note(_ text: Localized) {
        recording.withLock { $0.notes.append(DrillNote(time: now, text: text)) }
    }

    /// Adds `event` to the timeline and measures how long `body` takes.
    ///
    /// `body` must return as soon as there is a leader again.
    func timeTakeover(after event: Localized, _ body: () async throws -> Void) async throws {
        note(event)
        let start = now
        try await body()
        let takeover = now - start

        recording.withLock { $0.takeover = max($0.takeover ?? .zero, takeover) }
        note(Localized(en: "a node holds the lease again", zh: "重新有节点持有租约"))
    }

    /// Applies a fault to the leader, and measures the time until another node takes over.
    ///
    /// The measurement does not wait for `fault`, because a stopping leader hands over long before it exits.
    func failLeader(
        _ description: Localized,
        by fault: @escaping @Sendable (LabNode) async throws -> Void
    ) async throws {
        let leader = try await cluster.leader()
        async let applied: Void = fault(leader)
        let event = Localized(en: "leader \(leader.name): \(description)", zh: "leader \(leader.name)：\(description)")
        try await timeTakeover(after: event) {
            try await cluster.leader(after: leader)
        }
        try await applied
    }

    /// Impairs nodes while `body` runs, and marks both moments on the timeline.
    func impair(_ nodes: [LabNode], with impairment: Impairment, during body: () async throws -> Void) async throws {
        let names = nodes.map(\.name).joined(separator: ", ")
        note(Localized(en: "node \(names): \(impairment.summary)", zh: "节点 \(names)：\(impairment.summary)"))
        for node in nodes {
            try cluster.impair(node, with: impairment)
        }
        try await body()
        for node in nodes {
            try cluster.repair(impairment, of: node)
        }
        note(Localized(en: "node \(names): repaired", zh: "节点 \(names)：故障已排除"))
    }

    /// Starts a ``FaultPeriod``, unless `target` already has one.
    func beginFault(of target: String, excusing excuse: FaultPeriod.Excuse) {
        guard activeFaults.withLock({ $0[target] }) == nil else { return }
        let index = recording.withLock { recording in
            recording.faults.append(FaultPeriod(from: now, excusing: excuse))
            return recording.faults.count - 1
        }
        activeFaults.withLock { $0[target] = index }
    }

    func endFault(of target: String) {
        guard let index = activeFaults.withLock({ $0.removeValue(forKey: target) }) else { return }
        recording.withLock { $0.faults[index].end = now }
    }

    /// Lets reads fail from now on, for `duration`.
    func excuseReads(for duration: Duration) {
        let start = now
        recording.withLock { $0.readGracePeriod = start..<start + duration }
    }

    /// Repeats a check for some time, and waits for its last requests.
    func run(_ check: Check, for duration: Duration) async {
        let pacer = Pacer()
        async let running: Void = keepRunning(check, pacedBy: pacer)
        try? await Task.sleep(for: duration)
        pacer.stop()
        await running
    }

    private var now: Duration { cluster.wechat.now - origin }

    private var timeout: Duration { cluster.plan.hasLongTimeouts ? .seconds(30) : TokenRead.timeout }

    private func keepReading(perSecond rate: Int) async {
        await pacer.run(every: .seconds(1) / rate, maxConcurrent: Self.maxConcurrentRequests) { number in
            await self.read(number)
        }
    }

    private func keepCalling(_ calls: Calls) async {
        let period = Duration.seconds(1) / calls.perSecond
        await pacer.run(every: period, maxConcurrent: Self.maxConcurrentRequests) { number in
            await self.sendMessage(number, of: calls.app)
        }
    }

    private func keepRunning(_ check: Check, pacedBy pacer: Pacer) async {
        await pacer.run(every: .seconds(1) / check.perSecond, maxConcurrent: Self.maxConcurrentRequests) { number in
            let start = self.now
            let hasSucceeded = try? await check.send(self.caller(inRound: number), self.timeout)
            guard hasSucceeded != true else { return }
            self.recording.withLock { $0.failedChecks.append(FailedRequest(check.name, from: start, to: self.now)) }
        }
    }

    private func keepSamplingRole(of node: LabNode) async {
        await pacer.run(every: .milliseconds(100), maxConcurrent: 1) { _ in
            let isLeader = await node.isLeader
            let sample = Recording.RoleSample(time: self.now, isLeader: isLeader)
            self.recording.withLock { $0.rolesByNode[node.name, default: []].append(sample) }
        }
    }

    /// Reads one token, using `number` to cycle through the apps.
    ///
    /// If there is no balancer, each cycle goes to the next node.
    private func read(_ number: Int) async {
        let apps = cluster.plan.apps
        let app = apps[number % apps.count].id
        let round = number / apps.count
        // A TCP balancer picks a node per connection, so a single reader would miss most nodes.
        let client = cluster.plan.balancers.first == .tcp ? caller(inRound: round) : client(inRound: round)

        let start = now
        var isDead = false
        let outcome = await TokenRead.Outcome {
            let response = try await client.get("/token?appid=\(app)", timeout: timeout)
            if let token = response["access_token"] {
                isDead = !cluster.wechat.isAlive(token)
            }
            return response
        }
        recording.withLock {
            $0.reads.append(TokenRead(app: app, start: start, end: now, outcome: outcome, isDead: isDead))
        }
    }

    /// Sends a unique message, without retrying.
    private func sendMessage(_ number: Int, of app: String) async {
        var client = caller(inRound: number)
        client.key = cluster.plan.callerKey
        let text = "call \(number)"
        let message = #"{"touser":"OPENID","msgtype":"text","text":{"content":"\#(text)"}}"#

        let start = now
        let outcome: GatewayCall.Outcome
        do {
            let target = "\(GatewayCall.path)?from_appid=\(app)"
            outcome = try await GatewayCall.Outcome(client.send("POST", target, json: message, timeout: timeout))
        } catch let error as CurlError where !error.wasSent {
            outcome = .notSent
        } catch {
            outcome = .noResponse
        }

        let call = GatewayCall(text: text, start: start, end: now, outcome: outcome)
        recording.withLock { $0.gatewayCalls.append(call) }
    }

    private func client(inRound round: Int) -> LabClient {
        cluster.fronts.first ?? cluster.nodes[round % cluster.nodes.count].http
    }

    private func caller(inRound round: Int) -> LabClient {
        var client = client(inRound: round)
        client.curl = Self.callers[round % Self.callers.count]
        return client
    }

    /// Completes the recording with what WeChat observed.
    private func finish() -> Recording {
        var result = recording.withLock { $0 }
        for call in cluster.wechat.calls
        where call.start >= origin && ![.message, .session, .unknown].contains(call.endpoint) {
            let end = call.end ?? cluster.wechat.now
            let didIssueToken = call.result == .issued
            result.tokenCalls.append(
                Recording.TokenCall(start: call.start - origin, end: end - origin, didIssueToken: didIssueToken)
            )
        }

        let deliveries = cluster.wechat.messages
        for (index, call) in result.gatewayCalls.enumerated() {
            result.gatewayCalls[index].deliveries = deliveries[call.text, default: 0]
        }
        result.overlaps = cluster.wechat.overlaps.count
        return result
    }
}
