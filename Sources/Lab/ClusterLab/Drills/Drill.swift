import KeeperCore
package import Localization
import WeChatSimulator

/// One failure scenario, run against a private cluster under load.
package struct Drill: Sendable {
    typealias Fault = @Sendable (Cluster, Recorder) async throws -> Void

    package struct Options: Sendable {
        package var hasTLS = false
        package var balancer = Balancer.haproxy
        package var readsPerSecond = 200
        /// See ``ClusterPlan/hasLongTimeouts``.
        package var hasLongTimeouts = false
        /// Whether to record each node's role for a report, which takes 30 more requests a second.
        package var samplesRoles = false
        /// Another version of `wxkeeper` for the followers to run.
        package var followerProgram: String?

        package init() {}

        /// One gateway call for every 20 reads, and at least two per second.
        var callsPerSecond: Int { max(readsPerSecond / 20, 2) }
    }

    /// The classic app whose token the faults rotate.
    static let targetApp = "wxvictim"
    /// The classic app for the final check and the gateway calls.
    ///
    /// This is separate from `targetApp` for two reasons. First, an app's unplanned rotations must be a minute apart.
    /// Second, a gateway call with a revoked token would trigger a refresh earlier than the drill intends.
    static let controlApp = "wxwitness"
    static let stableApp = "wxstable"

    package let name: String
    package let summary: Localized
    /// The guaranteed maximum time until there is a new leader.
    var maxTakeover: Duration?
    /// How long readers may keep getting an invalid token.
    var maxDeadTime = Duration.seconds(5)
    /// The number of rotations the fault is expected to cause.
    var rotations = 0
    /// The balancers behind which the drill is meant to pass.
    package var balancers = Balancer.withRetries
    var relays: Set<LabNode.Link> = []
    /// How long a replaced token stays valid.
    var overlap = Duration.seconds(300)
    var redis = RedisTopology.single
    let fault: Fault

    /// The total number of rotations expected, including the forced refresh at the end of the drill.
    package var expectedRotations: Int { rotations + 1 }

    /// A copy of this drill that measures the takeover, but does not fail if it is slow.
    package var withoutTakeoverLimit: Drill {
        var drill = self
        drill.maxTakeover = nil
        return drill
    }

    /// Starts a cluster, applies the fault, lets the cluster recover, and forces a token rotation.
    ///
    /// Throws if the cluster fails to start or a node crashes. Any other failure is part of the recording.
    package func run(_ options: Options) async throws -> Recording {
        try await Cluster.with(plan(for: options)) { cluster in
            if let program = options.followerProgram {
                for follower in try await cluster.followers() {
                    try await cluster.restart(follower, as: program)
                }
            }
            return await Recorder.record(
                cluster,
                readsPerSecond: options.readsPerSecond,
                calls: Recorder.Calls(app: Self.controlApp, perSecond: options.callsPerSecond),
                checks: [.login(to: Self.controlApp, in: cluster)],
                samplesRoles: options.samplesRoles
            ) { recorder in
                try await fault(cluster, recorder)
                try await cluster.recover()
                recorder.note(
                    Localized(en: "all nodes ready; forcing a refresh on each", zh: "所有节点就绪，同时向每个节点下发强制刷新")
                )
                try await forceRefreshOnAllNodes(of: cluster)
            }
        }
    }

    private func plan(for options: Options) -> ClusterPlan {
        var plan = ClusterPlan()
        plan.apps = [LabApp(Self.targetApp, .classic), LabApp(Self.controlApp, .classic), LabApp(Self.stableApp)]
        plan.latency = .milliseconds(50)
        plan.relays = relays
        plan.overlap = overlap
        plan.redis = redis
        plan.hasTLS = options.hasTLS
        plan.balancers = [options.balancer]
        plan.hasLongTimeouts = options.hasLongTimeouts
        return plan
    }

    /// Forces a refresh on all nodes concurrently.
    ///
    /// If two nodes are both acting as leader, their calls will overlap.
    private func forceRefreshOnAllNodes(of cluster: Cluster) async throws {
        let app = Self.controlApp
        let old = cluster.wechat.token(of: app)
        try await eventually("a forced refresh completes", every: .seconds(1)) {
            try await cluster.nodes.concurrentMap { try await $0.http.forceRefresh(app) }
            return cluster.wechat.token(of: app) != old
        }
        try await cluster.token(of: app, after: old)
    }
}

extension Cluster {
    /// Stops a node, starts `program` in its place, and waits until the balancer uses it again.
    func restart(_ node: LabNode, as program: String = "wxkeeper") async throws {
        try await node.stop()
        try await node.start(program)
        try await recover()
        // The balancer needs two successful health checks.
        try await Task.sleep(for: .seconds(2))
    }
}
