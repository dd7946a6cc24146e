import KeeperCore
package import Localization

/// What a drill on the operator's own cluster has seen so far.
///
/// It does no I/O. Times are relative to the start of the drill.
package struct LiveRecording: Sendable {
    private static let maxNotes = 1000

    /// The timeline, up to 1000 notes.
    package private(set) var notes: [DrillNote] = []
    /// The reads in order of completion.
    package private(set) var reads: [TokenRead] = []
    /// Whether the key has exceeded its `limits.reads`.
    package private(set) var isRateLimited = false
    /// The longest time without a leader after one of the drill's own step-downs, as the old leader measured it.
    package var stepDownGap: Duration?
    /// Why the drill was cut short, or a node's turn did not take place.
    package var errors: [Localized] = []
    package private(set) var fetchTests: [FetchTestResult] = []

    let initialStatus: ClusterStatus
    private(set) var lease = LeaseTracker()
    private(set) var rotations = RotationTracker()
    private(set) var statusSeenAt = Duration.zero
    private var latestStatus: ClusterStatus
    private var runningNodes: Set<String>
    private var nodesWithoutRedis: Set<String> = []
    private var notedFailures: Set<Localized> = []

    package init(startingWith status: ClusterStatus) {
        initialStatus = status
        latestStatus = status
        runningNodes = Set(status.nodes.map(\.name))
        add(status, at: .zero)
    }

    package var failedReads: Int { reads.count(where: \.hasFailed) }

    /// Why the leader should not step down now, or nil if that is safe.
    package var obstacle: Localized? {
        guard failedReads == 0 else { return Localized(en: "reads were already failing", zh: "切换前就有读取失败") }
        return latestStatus.obstacles.first
    }

    /// Whether the lease has been renewed and the status has been read at `time` or later.
    ///
    /// Seeing a leader would not be enough, because nodes keep naming a dead one until its lease expires.
    package func isConfirmed(since time: Duration) -> Bool { lease.lastRenewal >= time && statusSeenAt >= time }

    package mutating func note(_ text: Localized, at time: Duration) {
        guard notes.count < Self.maxNotes else { return }
        notes.append(DrillNote(time: time, text: text))
    }

    /// Records a read, and notes the first failure of each kind.
    package mutating func add(_ read: TokenRead) {
        reads.append(read)
        guard let failure = read.failure, notedFailures.insert(failure.summary).inserted else { return }
        note(Localized(en: "reads began to fail: \(failure.summary)", zh: "读取开始失败：\(failure.summary)"), at: read.end)
        if failure.isRateLimit {
            isRateLimited = true
        }
    }

    package mutating func add(_ result: FetchTestResult, at time: Duration) {
        fetchTests.append(result)
        note(result.note, at: time)
    }

    /// Notes takeovers, and nodes that lose or regain Redis.
    package mutating func add(_ readiness: Readiness, at time: Duration) {
        let node = readiness.node
        if readiness.redis == .unreachable, nodesWithoutRedis.insert(node).inserted {
            note(Localized(en: "node \(node) cannot reach Redis", zh: "节点 \(node) 连不上 Redis"), at: time)
        }
        if readiness.redis == .reachable, nodesWithoutRedis.remove(node) != nil {
            note(Localized(en: "node \(node) reconnected to Redis", zh: "节点 \(node) 已重新连上 Redis"), at: time)
        }
        if let text = lease.observe(readiness, at: time) {
            note(text, at: time)
        }
    }

    /// Notes new tokens, and nodes that leave or join.
    package mutating func add(_ status: ClusterStatus, at time: Duration) {
        latestStatus = status
        statusSeenAt = time
        for token in status.tokens {
            if let text = rotations.observe(token, at: time) {
                note(text, at: time)
            }
        }

        // Without Redis, a node's list of members is out of date.
        guard status.redis == .reachable else { return }
        let running = Set(status.nodes.map(\.name))
        for node in runningNodes.subtracting(running).sorted() {
            note(Localized(en: "node \(node) is down", zh: "节点 \(node) 已离线"), at: time)
        }
        for node in running.subtracting(runningNodes).sorted() {
            note(Localized(en: "node \(node) is up", zh: "节点 \(node) 已上线"), at: time)
        }
        runningNodes = running
    }
}
