import Localization
import WeChatSimulator

/// Applies the rounds of a ``StormSchedule`` to a cluster, and notes each step in the recording.
struct StormFaults {
    private let cluster: Cluster
    private let callbacks: CallbackLoad
    private var redis: RedisFaults
    private var stoppedSubscribers: Set<CallbackLoad.Subscriber> = []
    private var wasRedisFilled = false

    init(cluster: Cluster, callbacks: CallbackLoad) {
        self.cluster = cluster
        self.callbacks = callbacks
        self.redis = RedisFaults(cluster: cluster)
    }

    /// Applies one round, and waits until the cluster has recovered from it.
    mutating func apply(_ round: [StormSchedule.Step], _ recorder: Recorder) async throws {
        let leader = try await cluster.leader()
        let nodesByRank = [leader] + cluster.nodes.filter { $0 !== leader }
        recorder.note(Localized(verbatim: "new round, node \(leader.name) is the leader"))

        try await withThrowingDiscardingTaskGroup { requests in
            var previousOffset = Duration.zero
            for step in round {
                // A slow step delays the rest. Catching up would bring faults closer together than the schedule allows.
                try await Task.sleep(for: step.offset - previousOffset)
                previousOffset = step.offset

                let note: String
                switch step.action {
                case .rotate(let app):
                    let hasArrived = await startRotation(of: app, in: &requests)
                    note = "forced refresh of \(app): \(hasArrived ? "call in flight" : "no call yet")"
                case .node(let rank, let action):
                    try await apply(action, to: nodesByRank[rank], recorder)
                    note = "node \(nodesByRank[rank].name): \(action.rawValue)"
                case .impair(let rank, let impairment):
                    recorder.beginFault(of: nodesByRank[rank].name, excusing: .untilRecovery)
                    try cluster.impair(nodesByRank[rank], with: impairment)
                    note = "node \(nodesByRank[rank].name): \(impairment.summary.text(in: .english))"
                case .repair(let rank, let impairment):
                    try cluster.repair(impairment, of: nodesByRank[rank])
                    recorder.endFault(of: nodesByRank[rank].name)
                    note = "node \(nodesByRank[rank].name): repaired"
                case .redis(let action):
                    if action != .takeSnapshot {
                        recorder.beginFault(of: "Redis", excusing: .nothing)
                    }
                    wasRedisFilled = wasRedisFilled || action == .fill
                    note = "Redis: \(try await redis.apply(action))"
                    if step == round.last(where: \.isForRedis) {
                        recorder.endFault(of: "Redis")
                    }
                case .stopSubscriber(let subscriber):
                    await callbacks.stopSubscribers([subscriber])
                    stoppedSubscribers.insert(subscriber)
                    note = "subscriber \(subscriber): down"
                case .startSubscriber(let subscriber):
                    try await callbacks.startSubscribers([subscriber])
                    stoppedSubscribers.remove(subscriber)
                    note = "subscriber \(subscriber): up"
                }
                recorder.note(Localized(verbatim: note))
            }
        }

        try await redis.waitUntilHealthy()
        try await waitForNewestTokens()
        try await cluster.recover()
        // The balancer needs two successful health checks.
        try await Task.sleep(for: .seconds(2))
    }

    /// Ends the faults that can outlast a round.
    func end(_ recorder: Recorder) async throws {
        try await callbacks.startSubscribers(stoppedSubscribers)
        recorder.note(Localized(verbatim: "all subscribers are up"))

        // Once a node finds Redis full, it queues no events there for ten minutes or until it restarts.
        guard wasRedisFilled else { return }
        for node in cluster.nodes {
            try await cluster.restart(node)
            recorder.note(Localized(verbatim: "node \(node.name): restarted, because Redis was full"))
        }
    }

    /// Waits until all nodes serve the newest tokens.
    ///
    /// `recover()` does this too, but its polling would generate more load than the storm itself.
    private func waitForNewestTokens() async throws {
        for app in cluster.plan.apps {
            try await eventually("all nodes serve the newest token for \(app.id)", every: .milliseconds(500)) {
                let served = await cluster.nodes.concurrentMap { await $0.http.token(of: app.id) }
                return served.allSatisfy { $0 == cluster.wechat.token(of: app.id) }
            }
        }
    }

    /// Forces a refresh on every node, and returns whether a call reached WeChat.
    ///
    /// The simulator delays the call to keep it in flight. Waiting for it to arrive ensures that the next step cannot
    /// freeze the leader between announcing the call and sending it.
    private func startRotation(
        of app: String,
        in requests: inout ThrowingDiscardingTaskGroup<any Error>
    ) async -> Bool {
        let wechat = cluster.wechat
        let endpoint: SimulatedEndpoint = app == StormSchedule.stableApp ? .stableToken : .token
        let earlierCallCount = wechat.calls.count
        wechat.arm(SimulatedFault(.delay, app: app, endpoint: endpoint, times: 1, delayBefore: .milliseconds(1500)))
        defer { wechat.clearFaults() }

        for node in cluster.nodes {
            requests.addTask { _ = try? await node.http.forceRefresh(app) }
        }
        // The cluster may reject the refresh after a Redis fault, or if this token was just replaced.
        let arrival: Void? = try? await eventually("the call arrives", within: .seconds(7)) {
            wechat.calls.dropFirst(earlierCallCount).contains { $0.fault != nil }
        }
        return arrival != nil
    }

    private func apply(_ action: StormSchedule.NodeAction, to node: LabNode, _ recorder: Recorder) async throws {
        switch action {
        case .kill:
            recorder.beginFault(of: node.name, excusing: .inFlight)
            await node.kill()
        case .killAndRelease:
            try await apply(.kill, to: node, recorder)
            // This fails while Redis is down, as it would under systemd.
            try? await node.release()
        case .terminate:
            recorder.beginFault(of: node.name, excusing: .nothing)
            node.send(.terminate)
        case .freeze:
            recorder.beginFault(of: node.name, excusing: .untilRecovery)
            node.send(.suspend)
        case .wake:
            node.send(.resume)
            recorder.endFault(of: node.name)
        case .start:
            try await node.process?.ended()
            try await node.start()
            recorder.endFault(of: node.name)
        }
    }
}

extension StormSchedule.Step {
    fileprivate var isForRedis: Bool {
        guard case .redis = action else { return false }
        return true
    }
}
