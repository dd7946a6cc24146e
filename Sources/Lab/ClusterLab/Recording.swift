import Basics
import CurlClient
import KeeperCore
import Synchronization
import WeChatSimulator

/// What callers and WeChat saw of a cluster under load; times are seconds from the start of the load.
package struct Recording: Sendable {
    struct Read {
        let app: String
        let start, end: Double
        /// Nil if the read failed.
        let token: String?
        let isDead: Bool
    }

    var length = 0.0
    var reads: [Read] = []
    /// What each node answered when asked whether it leads.
    var roles: [String: [(time: Double, isLeader: Bool)]] = [:]
    var calls: [(start: Double, end: Double, didIssue: Bool)] = []
    var notes: [(time: Double, text: String)] = []
    /// The longest wait for a new leader, if the fault called for one.
    package var takeover: Double?
    /// Pairs of rotating calls for one app that were open at the same time.
    package var overlaps = 0
    /// Why the run was cut short.
    package var error: String?

    /// Reads that returned no token within ten seconds, or thirty if the plan is patient.
    package var failedReads: Int { reads.count { $0.token == nil } }

    /// Reads that returned a token of this app which WeChat no longer accepted.
    package func deadReads(of app: String) -> Int { reads.count { $0.app == app && $0.isDead } }

    /// Tokens that WeChat issued.
    package var rotations: Int { calls.count(where: \.didIssue) }

    /// The longest time for which callers kept getting one dead token.
    package var deadTime: Double {
        let spans = Dictionary(grouping: reads.filter(\.isDead), by: \.token).values.map {
            $0[$0.count - 1].end - $0[0].start
        }
        return spans.max() ?? 0
    }

    /// The promises that hold under every fault and were broken here, given how many rotations had a reason.
    package func violations(rotations needed: Int = 0, allowedDeadTime: Double = 5) -> [String] {
        [
            error,
            reads.isEmpty ? "nothing was read" : nil,
            failedReads > 0 ? "\(failedReads) of \(reads.count) reads failed" : nil,
            deadTime > allowedDeadTime ? "a dead token was served for \(deadTime.asMilliseconds)" : nil,
            overlaps > 0 ? "overlapping calls: \(overlaps)" : nil,
            rotations > needed ? "needless rotations: \(rotations - needed)" : nil,
        ].compactMap(\.self)
    }
}

/// Puts a cluster under load and makes a ``Recording``.
package final class Recorder: Sendable {
    private let cluster: Cluster
    private let origin: Instant
    private let recording = Mutex(Recording())
    private let isOver = Atomic(false)

    /// Reads all apps in turn, through the first balancer or else from all nodes, while `body` runs and for half a
    /// second before and after; an error of `body` becomes part of the recording.
    package static func record(
        _ cluster: Cluster,
        readsPerSecond: Int,
        during body: (Recorder) async throws -> Void
    ) async -> Recording {
        let recorder = Recorder(cluster)
        await withDiscardingTaskGroup { group in
            group.addTask { await recorder.every(.seconds(1) / readsPerSecond, atOnce: 64) { await recorder.read($0) } }
            for node in cluster.nodes {
                group.addTask {
                    await recorder.every(.milliseconds(100), atOnce: 1) { _ in await recorder.sample(node) }
                }
            }
            do {
                try await Task.sleep(for: .seconds(0.5))
                try await body(recorder)
                try await Task.sleep(for: .seconds(0.5))
            } catch {
                recorder.recording.withLock { $0.error = "\(error)" }
            }
            recorder.isOver.store(true, ordering: .relaxed)
        }
        return recorder.finish()
    }

    /// Marks this moment on the timeline.
    func note(_ text: String) { recording.withLock { $0.notes.append((now, text)) } }

    /// Measures `body`, which returns once there is a leader again.
    func timeTakeover(_ fault: String, _ body: () async throws -> Void) async throws {
        note(fault)
        let start = now
        try await body()
        recording.withLock { $0.takeover = max($0.takeover ?? 0, now - start) }
        note("a node holds the lease again")
    }

    /// Applies a fault to the leader, and measures how long it takes until another node leads.
    func unseat(_ fault: String, _ apply: @escaping @Sendable (Cluster.Node) async throws -> Void) async throws {
        let old = try await cluster.leader()
        async let applied: Void = apply(old)
        try await timeTakeover("leader \(old.name): \(fault)") { try await cluster.leader(after: old) }
        try await applied
    }

    private init(_ cluster: Cluster) { (self.cluster, origin) = (cluster, cluster.wechat.now) }

    private var now: Double { (cluster.wechat.now - origin).inSeconds }

    /// Keeps the pace while actions are slow, up to a limit: without one, a busy machine drowns in TLS handshakes.
    private func every(_ period: Duration, atOnce limit: Int, _ action: @escaping @Sendable (Int) async -> Void) async {
        let start = ContinuousClock.now
        await withTaskGroup(of: Void.self) { group in
            for count in 1... {
                if count > limit { await group.next() }
                if isOver.load(ordering: .relaxed) || Task.isCancelled { break }
                group.addTask { await action(count) }
                try? await Task.sleep(until: start + period * count)
            }
        }
    }

    private func read(_ count: Int) async {
        let (round, index) = count.quotientAndRemainder(dividingBy: cluster.plan.apps.count)
        let endpoint = cluster.fronts.first ?? cluster.nodes[round % cluster.nodes.count].http
        let start = now
        let timeout = Duration.seconds(cluster.plan.isPatient ? 30 : 10)
        let app = cluster.plan.apps[index].id
        let token = try? await endpoint.get("/token?appid=\(app)", timeout: timeout)["access_token"]
        let isDead = token.map(cluster.wechat.isAlive) == false
        recording.withLock { $0.reads.append(.init(app: app, start: start, end: now, token: token, isDead: isDead)) }
    }

    private func sample(_ node: Cluster.Node) async {
        let isLeader = await node.isLeader
        recording.withLock { $0.roles[node.name, default: []].append((now, isLeader)) }
    }

    private func finish() -> Recording {
        var result = recording.withLock(\.self)
        result.calls = cluster.wechat.calls.filter { $0.start >= origin }.map {
            (($0.start - origin).inSeconds, (($0.end ?? cluster.wechat.now) - origin).inSeconds, $0.result == .issued)
        }
        (result.length, result.overlaps) = (now, cluster.wechat.overlaps.count)
        return result
    }
}

extension Double {
    /// A number of seconds as text such as `250 ms`.
    var asMilliseconds: String { "\(Int(self * 1000)) ms" }
}
