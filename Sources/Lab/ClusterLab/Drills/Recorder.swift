import KeeperCore
import Synchronization
import WeChatSimulator

/// Puts a cluster under load and makes a ``Recording``.
package final class Recorder: Sendable {
    /// How long the load runs before and after the fault.
    private static let margin = Duration.milliseconds(500)
    /// Without a limit, a busy machine drowns in the TLS handshakes of new connections.
    private static let maxConcurrentReads = 64

    private let cluster: Cluster
    /// The start of the load, on the simulator's clock.
    private let origin: Instant
    private let recording = Mutex(Recording())
    private let isFinished = Atomic(false)

    /// Reads all apps in turn while `body` runs, and for half a second before and after.
    ///
    /// The reads go through the first balancer, or else to all nodes. An error of `body` becomes part of the recording.
    package static func record(
        _ cluster: Cluster,
        readsPerSecond: Int,
        during body: (Recorder) async throws -> Void
    ) async -> Recording {
        let recorder = Recorder(cluster)
        await withDiscardingTaskGroup { group in
            group.addTask { await recorder.keepReading(perSecond: readsPerSecond) }
            for node in cluster.nodes {
                group.addTask { await recorder.keepSamplingRole(of: node) }
            }

            do {
                try await Task.sleep(for: margin)
                try await body(recorder)
                try await Task.sleep(for: margin)
            } catch {
                recorder.recording.withLock { $0.error = "\(error)" }
            }
            recorder.isFinished.store(true, ordering: .relaxed)
        }
        return recorder.finish()
    }

    private init(_ cluster: Cluster) {
        self.cluster = cluster
        self.origin = cluster.wechat.now
    }

    /// Marks this moment on the timeline.
    func note(_ text: String) {
        recording.withLock { $0.notes.append(Recording.Note(time: now, text: text)) }
    }

    /// Notes `event` and measures `body`, which returns once there is a leader again.
    func timeTakeover(after event: String, _ body: () async throws -> Void) async throws {
        note(event)
        let start = now
        try await body()
        let takeover = now - start

        recording.withLock { $0.takeover = max($0.takeover ?? .zero, takeover) }
        note("a node holds the lease again")
    }

    /// Applies a fault to the leader, and measures how long it takes until another node leads.
    ///
    /// The measurement does not wait for `fault`, since a leader that stops hands over long before it has ended.
    func unseatLeader(
        _ description: String,
        by fault: @escaping @Sendable (LabNode) async throws -> Void
    ) async throws {
        let leader = try await cluster.leader()
        async let applied: Void = fault(leader)
        try await timeTakeover(after: "leader \(leader.name): \(description)") {
            try await cluster.leader(after: leader)
        }
        try await applied
    }

    private var now: Duration { cluster.wechat.now - origin }

    private func keepReading(perSecond rate: Int) async {
        await repeatUntilFinished(every: .seconds(1) / rate, maxConcurrent: Self.maxConcurrentReads) { number in
            await self.read(number)
        }
    }

    private func keepSamplingRole(of node: LabNode) async {
        await repeatUntilFinished(every: .milliseconds(100), maxConcurrent: 1) { _ in
            let isLeader = await node.isLeader
            let sample = Recording.RoleSample(time: self.now, isLeader: isLeader)
            self.recording.withLock { $0.rolesByNode[node.name, default: []].append(sample) }
        }
    }

    /// Keeps the pace even while actions are slow, as long as fewer than `maxConcurrent` are running.
    private func repeatUntilFinished(
        every period: Duration,
        maxConcurrent: Int,
        _ action: @escaping @Sendable (_ number: Int) async -> Void
    ) async {
        let start = ContinuousClock.now
        await withTaskGroup(of: Void.self) { group in
            for number in 1... {
                if number > maxConcurrent {
                    await group.next()
                }
                if isFinished.load(ordering: .relaxed) || Task.isCancelled { break }

                group.addTask { await action(number) }
                try? await Task.sleep(until: start + period * number)
            }
        }
    }

    /// Consecutive numbers go through all apps and then, if there is no balancer, move on to the next node.
    private func read(_ number: Int) async {
        let apps = cluster.plan.apps
        let app = apps[number % apps.count].id
        let round = number / apps.count
        let client = cluster.fronts.first ?? cluster.nodes[round % cluster.nodes.count].http

        let start = now
        let token = await client.token(of: app, timeout: .seconds(cluster.plan.isPatient ? 30 : 10))
        let isDead = token.map { !cluster.wechat.isAlive($0) } ?? false
        recording.withLock {
            $0.reads.append(Recording.Read(app: app, start: start, end: now, token: token, isDead: isDead))
        }
    }

    /// Adds what WeChat has seen.
    private func finish() -> Recording {
        var result = recording.withLock { $0 }
        for call in cluster.wechat.calls where call.start >= origin {
            let end = call.end ?? cluster.wechat.now
            let didIssueToken = call.result == .issued
            result.calls.append(
                Recording.WeChatCall(start: call.start - origin, end: end - origin, didIssueToken: didIssueToken)
            )
        }
        result.overlaps = cluster.wechat.overlaps.count
        result.length = now
        return result
    }
}
