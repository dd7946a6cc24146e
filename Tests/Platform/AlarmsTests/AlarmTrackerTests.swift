import Testing

@testable import Alarms
@testable import KeeperCore
@testable import KeeperNode
@testable import Localization
@testable import NodeFixtures

/// Tests `AlarmTracker` directly, because its behaviour spans hours.
@Suite struct AlarmTrackerTests {
    private let noToken = ClusterAlarm.noToken(shopToken, nil)
    private let stopped = ClusterAlarm.stopped(
        shopToken,
        FetchFailure(rejectedWith: WeChatError(.wrongSecret, errcode: 40125))
    )
    private let busy = ClusterAlarm.failing(shopToken, FetchFailure(rejectedWith: WeChatError(.busy, errcode: -1)))

    // MARK: Raising and clearing

    @Test func `an alarm is raised after a minute, repeated hourly and cleared once`() {
        let sent = messages(until: 9000) { second in second <= 4000 ? [noToken] : [] }

        #expect(sent == ["60 raised no-token", "3660 ongoing no-token", "4060 cleared no-token"])
    }

    @Test func `an alarm that is over within a minute is neither raised nor cleared`() {
        let sent = messages { second in second % 120 < 50 ? [noToken] : [] }

        #expect(sent.isEmpty)
    }

    @Test func `short outages add up, and are cleared once`() {
        let sent = messages { second in second < 300 && second % 60 < 30 ? [noToken] : [] }

        #expect(sent == ["130 raised no-token", "325 cleared no-token"])
    }

    @Test func `outages add up even if each is seen by only one check`() {
        let sent = messages(until: 900) { second in second.isMultiple(of: 20) ? [noToken] : [] }

        #expect(sent == ["600 raised no-token"])
    }

    @Test func `a flapping alarm is raised once`() {
        let sent = messages { second in second.isMultiple(of: 10) ? [noToken] : [] }

        #expect(sent == ["60 raised no-token"])
    }

    @Test func `a permanent fetch failure is sent immediately`() {
        let sent = messages { _ in [stopped, noToken] }

        #expect(sent == ["0 raised no-token", "0 raised credentials-rejected"])
    }

    @Test func `an urgent alarm is sent immediately and repeats at its own interval`() {
        var expiring = makeAlarm("expiring", isUrgent: true)
        expiring.reminderInterval = Schedule.day

        let sent = messages(until: 90_000, posted: { _ in [expiring] })

        #expect(sent == ["0 raised expiring", "86400 ongoing expiring"])
    }

    // MARK: Deduplication

    @Test func `a transient failure raises no new alarm for a stopped app`() {
        let sent = messages { second in second % 200 < 100 ? [stopped] : [busy] }

        #expect(sent == ["0 raised credentials-rejected"])
    }

    @Test func `a failure that needs a different fix raises a new alarm`() {
        let sent = messages(about: busy, replacedBy: stopped)

        #expect(sent == ["60 raised renewal-failing", "100 raised credentials-rejected"])
    }

    @Test func `each absent node is reported after five minutes`() {
        let a = Member(name: NodeName("a"), incarnation: 1, address: "")
        let b = MemberStatus(Member(name: NodeName("b"), incarnation: 2, address: ""), state: .stopped)
        let c = MemberStatus(Member(name: NodeName("c"), incarnation: 3, address: ""), state: .stopped)
        var node = NodeState(me: a)
        var source = MemberAlarms()

        let sent = messages(posted: { second in
            node.view = ClusterView(of: a.name, members: second < 100 ? [b] : [b, c])
            return source.alarms(for: node, at: Instant(.seconds(second))).shared.filter { !$0.isConsoleOnly }
        })

        #expect(sent == ["300 raised node-missing", "400 raised node-missing"])
    }

    @Test func `a Redis rejection is raised again for a new reason, but not for a new command`() {
        let first = ClusterAlarm.storeRejecting(.redis(.noPermission, command: "HSET"))
        let otherCommand = ClusterAlarm.storeRejecting(.redis(.noPermission, command: "ZADD"))
        let otherReason = ClusterAlarm.storeRejecting(.redis(.outOfMemory))

        let afterOtherCommand = messages(about: first, replacedBy: otherCommand)
        let afterOtherReason = messages(about: first, replacedBy: otherReason)

        #expect(afterOtherCommand == ["60 raised redis-rejecting"])
        #expect(afterOtherReason == ["60 raised redis-rejecting", "100 raised redis-rejecting"])
    }

    @Test func `an alarm that escalates is raised again without being cleared`() {
        let expiring = makeAlarm("expiring", isUrgent: true)
        var expired = makeAlarm("expired", isUrgent: true)
        expired.subject = expiring.subject
        expired.remedy = "expired"

        let sent = messages(posted: { second in second < 100 ? [expiring] : [expired] })

        #expect(sent == ["0 raised expiring", "100 raised expired"])
    }

    // MARK: Handovers and masked alarms

    @Test func `a former leader only clears the alarms that it raised`() {
        let neverRaised = ClusterAlarm.noToken(CredentialID(blog), nil)

        let sent = messages(until: 5000, following: 30..<5000) { second in
            second <= 4000 ? [stopped, neverRaised] : []
        }

        #expect(sent == ["0 raised credentials-rejected", "4060 cleared credentials-rejected"])
    }

    @Test func `a re-elected leader does not raise its alarm again`() {
        let sent = messages(following: 100..<300) { _ in [stopped] }

        #expect(sent == ["0 raised credentials-rejected"])
    }

    @Test func `the time under another leader counts towards the minute`() {
        let sent = messages(following: 10..<50) { _ in [noToken] }

        #expect(sent == ["60 raised no-token"])
    }

    @Test func `losing the store does not clear the no-leader alarm`() {
        let sent = messages(about: .noLeader, replacedBy: .storeUnreachable(cause: nil))

        #expect(sent == ["60 raised no-leader", "160 raised redis-unreachable"])
    }

    @Test func `an outage is raised in addition to one node's warning, and does not clear it`() {
        let warning = ClusterAlarm.localOutage(node: NodeName("a"), cause: .timedOut)

        let sent = messages(about: warning, replacedBy: .storeUnreachable(cause: .timedOut))

        #expect(sent == ["60 raised node-cannot-reach-redis", "160 raised redis-unreachable"])
    }

    @Test func `a warning and an outage that take turns are both raised`() {
        let warning = ClusterAlarm.localOutage(node: NodeName("a"), cause: .timedOut)

        let sent = messages { second in second % 60 < 40 ? [warning] : [.storeUnreachable(cause: .timedOut)] }

        #expect(sent == ["85 raised node-cannot-reach-redis", "230 raised redis-unreachable"])
    }

    @Test func `the leader reports a peer without Redis only if that peer cannot`() {
        #expect(messagesAboutPeer(without: .redis) { _ in true } == [])
        #expect(messagesAboutPeer(without: .redis) { _ in nil } == ["300 raised node-cannot-reach-redis"])
    }

    @Test func `the leader reports a peer without WeChat only if that peer cannot`() {
        #expect(messagesAboutPeer(without: .wechat) { _ in true } == [])
        #expect(
            messagesAboutPeer(without: .wechat) { second in second < 60 } == ["120 raised node-cannot-reach-wechat"]
        )
    }

    @Test(arguments: [
        (NodeFault.redis, "300 raised node-cannot-reach-redis"), (.wechat, "60 raised node-cannot-reach-wechat"),
    ])
    func `the leader sends no all-clear when only the peer's webhook has recovered`(fault: NodeFault, alarm: String) {
        let sent = messagesAboutPeer(without: fault) { second in second >= 400 }

        #expect(sent == [alarm])
    }

    @Test func `losing the token does not clear the ticket alarm`() {
        let sent = messages(about: .noToken(shopTicket, nil), replacedBy: noToken)

        #expect(sent == ["60 raised no-token", "160 raised no-token"])
    }

    // MARK: Retries and throttling

    @Test func `a failed message is retried`() {
        let sent = messages(failingBefore: 10) { _ in [stopped] }

        #expect(sent == ["0 raised credentials-rejected", "30 raised credentials-rejected"])
    }

    @Test func `an alarm is cleared even if its message failed, since it may have arrived`() {
        let sent = messages(failingBefore: 10) { second in second == 0 ? [stopped] : [] }

        #expect(sent == ["0 raised credentials-rejected", "60 cleared credentials-rejected"])
    }

    @Test func `a flood of alarms is grouped and throttled without hiding other kinds`() {
        let flood = (0..<80).map { number in
            let app = AppID("wx\(number)")
            var error = WeChatError(.busy, errcode: -1, app: app)
            error.requestID = Excerpt("\(number)")
            return ClusterAlarm.failing(CredentialID(app), FetchFailure(rejectedWith: error))
        }

        let sent = messages(until: 400) { second in
            let failingSoFar = Array(flood.prefix(second / 5 + 1))
            return second < 300 ? failingSoFar : failingSoFar + [stopped]
        }

        let expected = [60, 70, 90, 130, 210, 370].map { "\($0) raised renewal-failing" }
        #expect(sent.filter { $0.hasSuffix("failing") } == expected)
        #expect(sent.contains("300 raised credentials-rejected"))
    }

    // MARK: Helpers

    private func makeAlarm(_ kind: String, isUrgent: Bool) -> Alarm {
        Alarm(Message(code: kind, severity: .warning, summary: Localized(verbatim: kind)), isUrgent: isUrgent)
    }

    /// Polls an `AlarmTracker` every five seconds, and returns "SECOND STATE KIND" for each report that is due.
    /// - Parameters:
    ///   - end: The time to stop, in seconds.
    ///   - following: The period when another node is the leader and owns the alarms.
    ///   - failingBefore: Webhook requests fail until this time.
    ///   - alarms: The core's alarms at each second.
    ///   - posted: The other alarms at each second.
    private func messages(
        until end: Int = 600,
        following: Range<Int> = 0..<0,
        failingBefore: Int = 0,
        alarms: (_ second: Int) -> [ClusterAlarm] = { _ in [] },
        posted: (_ second: Int) -> [Alarm] = { _ in [] }
    ) -> [String] {
        var tracker = AlarmTracker()
        var messages: [String] = []

        for second in stride(from: 0, to: end, by: 5) {
            let now = Instant(.seconds(second))
            let current = alarms(second).described + posted(second)
            let reports =
                if following.contains(second) {
                    tracker.due([], unowned: current, at: now)
                } else {
                    tracker.due(current, unowned: [], at: now)
                }
            guard !reports.isEmpty else { continue }

            if second < failingBefore {
                tracker.recordFailure(reports, at: now)
            } else {
                tracker.recordSuccess(reports, at: now)
            }
            messages += reports.map { "\(second) \($0.state) \($0.kind)" }
        }
        return messages
    }

    /// The messages sent when one alarm replaces another after 100 seconds.
    private func messages(about first: ClusterAlarm, replacedBy next: ClusterAlarm) -> [String] {
        messages { second in second < 100 ? [first] : [next] }
    }

    private func messagesAboutPeer(without fault: NodeFault, canSendAlarms: (_ second: Int) -> Bool?) -> [String] {
        var leader = MemberStatus(Member(name: NodeName("a"), incarnation: 1, address: ""), state: .up)
        leader.hasHeartbeat = true
        var peer = MemberStatus(Member(name: NodeName("b"), incarnation: 2, address: ""), state: .up)
        peer.member.faults = [fault]
        peer.hasHeartbeat = true
        var node = NodeState(me: leader.member)
        var source = MemberAlarms()

        return messages(posted: { second in
            peer.member.canSendAlarms = canSendAlarms(second)
            node.view = ClusterView(of: leader.name, members: [leader, peer])
            return source.alarms(for: node, at: Instant(.seconds(second))).shared.filter { !$0.isConsoleOnly }
        })
    }
}
