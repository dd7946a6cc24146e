import CurlClient
import KeeperCore
import Localization
import TestSupport
import Testing

@testable import Drills

/// Tests the decisions of `wxkeeper drill`, on a drill that lasts a minute.
@Suite(.throttled) struct LiveDrillTests {
    private let end = Duration.seconds(60)
    private var status = ClusterStatus(
        problems: [],
        leader: "a",
        redis: .reachable,
        nodes: ["a", "b"].map { .init(name: $0, faults: []) },
        nodesMissing: [],
        apps: [.init(appid: "wx1", type: "classic", state: .healthy, version: 5, fingerprint: "f", secondsLeft: 600)],
        listing: .init(pages: 1)
    )
    private var recording: LiveRecording

    init() {
        recording = LiveRecording(startingWith: status)
        read(.token(hash: 1, node: "a"))
    }

    @Test func `only a healthy and uniform cluster may be drilled`() {
        let faults: [String: (inout ClusterStatus) -> Void] = [
            "on fire": { $0.problems = [.init(code: "fire", level: "critical", summary: "on fire")] },
            "Redis": { $0.redis = .rejecting },
            "no leader": { $0.leader = nil },
            "in doubt": { $0.apps[0].state = .inDoubt },
            "not healthy": { $0.apps[0].state = .failing },
            "c is down": { $0.nodesMissing = [.init(name: "c", faults: [])] },
            "degraded": { $0.nodes[1].faults = ["wechat"] },
            "differ from the leader's": { status in
                status.nodes[0].accounts = "one"
                status.nodes[1].accounts = "other"
            },
            "versions differ": { $0.nodes[1].version = "9" },
            "single node": { $0.nodes.removeLast() },
        ]
        #expect(status.obstacles.isEmpty)
        for (text, apply) in faults {
            var faulty = status
            apply(&faulty)
            #expect(faulty.obstacles.map { $0.text(in: .english).contains(text) } == [true], "\(text)")
        }
    }

    @Test mutating func `the drill reads only the tokens that its key may read`() {
        status.apps.append(.init(appid: "logins", type: "none", state: .healthy, version: 0))
        status.apps.append(.init(appid: "foreign", type: "stable", state: .healthy, version: 1))
        status.clientApps = ["wx1", "logins"]

        #expect(status.appsToRead == ["wx1"])
    }

    @Test(arguments: [("due", true), ("forced", false), ("in-doubt", false), ("missing", false)])
    mutating func `only a planned renewal passes`(cause: String, passes: Bool) {
        replaceToken(cause: cause, version: 6)
        read(.token(hash: 2, node: "a"))

        #expect(finish().hasPassed == passes)
    }

    @Test mutating func `the verdict names the nodes that served nothing`() {
        #expect(finish().text(in: .english).hasSuffix("WARNING: no read was served by b."))

        read(.token(hash: 1, node: "b"))
        #expect(finish().text(in: .english).hasSuffix("there is a leader."))
    }

    @Test(arguments: [(RedisState.reachable, true, true), (.reachable, false, false), (.notConfigured, true, false)])
    mutating func `only a passed watch of a cluster points to the full drill`(
        redis: RedisState,
        passes: Bool,
        pointsToCheck: Bool
    ) {
        status.redis = redis
        recording = LiveRecording(startingWith: status)
        read(.token(hash: 1, node: "a"))

        let lines = finish(leader: passes ? "a" : nil).text(in: .english).split(separator: "\n")

        let lineAboveVerdict = lines[lines.count - 2]
        #expect(lineAboveVerdict.contains("without --watch") == pointsToCheck)
    }

    @Test mutating func `replacing an expired token is planned`() {
        status.apps[0].secondsLeft = 30
        recording = LiveRecording(startingWith: status)
        replaceToken(cause: "missing", version: 6)

        #expect(finish().rotations.isEmpty)
    }

    @Test mutating func `an older token on a lagging node is not a rotation`() {
        replaceToken(cause: "forced", version: 4)

        #expect(finish().hasPassed)
    }

    @Test mutating func `a rotation that only the reads show is counted`() {
        read(.token(hash: 2, node: "b"))

        #expect(finish().rotations.count == 1)
    }

    @Test mutating func `a takeover counts once and is timed from the last renewal`() {
        see(leader: "a", epoch: 1, at: .seconds(10))
        see(leader: "a", epoch: 1, leaseLeftMs: 1000, at: .seconds(12))
        see(leader: "b", epoch: 2, at: .seconds(14))
        see(leader: "a", epoch: 1, at: .seconds(15))
        see(leader: "b", epoch: 2, at: .seconds(16))

        #expect(recording.lease.takeovers == [.seconds(4)])
    }

    @Test mutating func `the drill fails without a leader at the end`() {
        see(leader: "a", epoch: 1, at: .seconds(10))
        see(leader: "a", epoch: 1, leaseLeftMs: 500, at: end)

        #expect(finish(leader: nil).text(in: .english).contains("no leader at the end"))
    }

    @Test mutating func `a lagging node does not undo the last renewal`() {
        see(leader: "a", epoch: 1, at: end)
        see(leader: "a", epoch: 1, leaseLeftMs: 2000, at: end)

        #expect(finish(leader: nil).hasPassed)
    }

    @Test mutating func `the drill fails if the final status is unknown`() {
        see(leader: "a", epoch: 1, at: end)

        #expect(!LiveResult("watch", of: recording, endingAt: end).hasPassed)
    }

    @Test(arguments: [(CurlError.Cause.deadline, "Time out reads after 1 s"), (.response, "HTTP (not TCP)")])
    mutating func `the advice depends on how a read failed`(cause: CurlError.Cause, advice: String) async {
        read(await TokenRead.Outcome { throw CurlError(cause, "", wasSent: true) })

        #expect(finish().text(in: .english).contains(advice))
    }

    private mutating func read(_ outcome: TokenRead.Outcome) {
        recording.add(TokenRead(app: "wx1", start: .seconds(30), end: .seconds(30), outcome: outcome))
    }

    private mutating func see(leader: String?, epoch: UInt64, leaseLeftMs: Int64 = 3000, at time: Duration) {
        let readiness = Readiness(node: "b", leader: leader, epoch: epoch, leaseLeftMs: leaseLeftMs, redis: .reachable)
        recording.add(readiness, at: time)
    }

    private mutating func replaceToken(cause: String, version: UInt64) {
        status.apps[0].fingerprint = "other"
        status.apps[0].cause = cause
        status.apps[0].version = version
    }

    private mutating func finish(leader: String? = "a") -> LiveResult {
        see(leader: leader, epoch: 1, at: end)
        recording.add(status, at: end)
        return LiveResult("watch", of: recording, endingAt: end)
    }
}
