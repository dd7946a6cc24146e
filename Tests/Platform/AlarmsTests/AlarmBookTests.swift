import KeeperCore
import Testing

@testable import Alarms
@testable import KeeperNode
@testable import Localization
@testable import NodeFixtures

/// The book is tested directly, because its promises span hours.
@Suite struct AlarmBookTests {
    private let noToken = ClusterAlarm.noToken(shopToken, nil)
    private let stopped = ClusterAlarm.stopped(
        shopToken,
        FetchFailure(refusedWith: WeChatError(.wrongSecret, errcode: 40125))
    )
    private let busy = ClusterAlarm.failing(shopToken, FetchFailure(refusedWith: WeChatError(.busy, errcode: -1)))

    // MARK: Raising and clearing

    @Test func raisesAfterAMinuteRemindsHourlyAndClearsOnce() {
        let sent = messages(until: 9000) { second in second <= 4000 ? [noToken] : [] }

        #expect(sent == ["60 raised no-token", "3660 ongoing no-token", "4060 cleared no-token"])
    }

    @Test func ignoresWhatPassesWithinAMinute() {
        let sent = messages { second in second % 100 < 50 ? [noToken] : [] }

        #expect(sent.isEmpty)
    }

    @Test func raisesWhatFlickers() {
        let sent = messages { second in second.isMultiple(of: 10) ? [noToken] : [] }

        #expect(sent == ["60 raised no-token"])
    }

    @Test func aTokenThatWillNotComeIsReportedAtOnce() {
        let sent = messages { _ in [stopped, noToken] }

        #expect(sent == ["0 raised no-token", "0 raised credentials-rejected"])
    }

    @Test func anUrgentAlarmIsSentAtOnceAndThenAtItsOwnInterval() {
        var expiring = makeAlarm("expiring", isUrgent: true)
        expiring.reminderInterval = Schedule.day

        let sent = messages(until: 90_000, posted: { _ in [expiring] })

        #expect(sent == ["0 raised expiring", "86400 ongoing expiring"])
    }

    // MARK: What is news

    @Test func aBusyWeChatIsNoNewsAboutAStoppedApp() {
        let sent = messages { second in second % 200 < 100 ? [stopped] : [busy] }

        #expect(sent == ["0 raised credentials-rejected"])
    }

    @Test func aFailureThatNeedsAnotherRemedyIsNews() {
        let sent = messages(about: busy, replacedBy: stopped)

        #expect(sent == ["60 raised renewal-failing", "100 raised credentials-rejected"])
    }

    @Test func eachMissingNodeIsAnAlarmOfItsOwn() {
        let first = ClusterAlarm.nodeMissing(NodeName("b"), silence: .seconds(10))
        let another = ClusterAlarm.nodeMissing(NodeName("c"), silence: .seconds(10))

        let sent = messages { second in second < 100 ? [first] : [first, another] }

        #expect(sent == ["60 raised node-missing", "160 raised node-missing"])
    }

    @Test func aRejectionFromRedisIsNewsForAnotherReasonButNotForAnotherCommand() {
        let first = ClusterAlarm.storeRefuses(.redis(.noPermission, command: "HSET"))
        let otherCommand = ClusterAlarm.storeRefuses(.redis(.noPermission, command: "ZADD"))
        let otherReason = ClusterAlarm.storeRefuses(.redis(.outOfMemory))

        let afterOtherCommand = messages(about: first, replacedBy: otherCommand)
        let afterOtherReason = messages(about: first, replacedBy: otherReason)

        #expect(afterOtherCommand == ["60 raised redis-rejecting"])
        #expect(afterOtherReason == ["60 raised redis-rejecting", "100 raised redis-rejecting"])
    }

    @Test func anAlarmThatTurnsIntoAnotherIsNewsAndNoAllClear() {
        let expiring = makeAlarm("expiring", isUrgent: true)
        var expired = makeAlarm("expired", isUrgent: true)
        expired.subject = expiring.subject
        expired.remedy = "expired"

        let sent = messages(posted: { second in second < 100 ? [expiring] : [expired] })

        #expect(sent == ["0 raised expiring", "100 raised expired"])
    }

    // MARK: What a node cannot see, or has handed over

    @Test func formerLeaderSendsOnlyTheAllClear() {
        let neverRaised = ClusterAlarm.noToken(CredentialID(blog), nil)

        let sent = messages(until: 5000, following: 30..<5000) { second in
            second <= 4000 ? [stopped, neverRaised] : []
        }

        #expect(sent == ["0 raised credentials-rejected", "4060 cleared credentials-rejected"])
    }

    @Test func leaderThatReturnsDoesNotRaiseItsAlarmAgain() {
        let sent = messages(following: 100..<300) { _ in [stopped] }

        #expect(sent == ["0 raised credentials-rejected"])
    }

    @Test func losingTheStoreDoesNotClearTheAlarmAboutTheLeader() {
        let sent = messages(about: .noLeader, replacedBy: .storeUnreachable(cause: nil))

        #expect(sent == ["60 raised no-leader", "160 raised redis-unreachable"])
    }

    @Test func losingTheTokenDoesNotClearTheAlarmAboutItsTicket() {
        let sent = messages(about: .noToken(shopTicket, nil), replacedBy: noToken)

        #expect(sent == ["60 raised no-token", "160 raised no-token"])
    }

    // MARK: Pacing

    @Test func repeatsAMessageThatFailed() {
        let sent = messages(failingBefore: 10) { _ in [stopped] }

        #expect(sent == ["0 raised credentials-rejected", "30 raised credentials-rejected"])
    }

    @Test func clearsAnAlarmWhoseFailedMessageMayHaveArrived() {
        let sent = messages(failingBefore: 10) { second in second == 0 ? [stopped] : [] }

        #expect(sent == ["0 raised credentials-rejected", "60 cleared credentials-rejected"])
    }

    @Test func floodIsGroupedSlowsDownAndHidesNoOtherKind() {
        let flood = (0..<80).map { number in
            let app = AppID("wx\(number)")
            var error = WeChatError(.busy, errcode: -1, app: app)
            error.requestID = Excerpt("\(number)")
            return ClusterAlarm.failing(CredentialID(app), FetchFailure(refusedWith: error))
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

    /// Asks a book every five seconds, and returns "SECOND STATE KIND" for each report that it wants to send.
    /// - Parameters:
    ///   - end: The second at which to stop.
    ///   - following: The seconds in which another node leads, and so owns the alarms.
    ///   - failingBefore: The second from which the webhook works.
    ///   - alarms: The core's alarms at each second.
    ///   - posted: The other alarms at each second.
    private func messages(
        until end: Int = 600,
        following: Range<Int> = 0..<0,
        failingBefore: Int = 0,
        alarms: (_ second: Int) -> [ClusterAlarm] = { _ in [] },
        posted: (_ second: Int) -> [Alarm] = { _ in [] }
    ) -> [String] {
        var book = AlarmBook()
        var messages: [String] = []

        for second in stride(from: 0, to: end, by: 5) {
            let now = Instant(.seconds(second))
            let current = alarms(second).described + posted(second)
            let reports =
                if following.contains(second) {
                    book.due([], unowned: current, at: now)
                } else {
                    book.due(current, unowned: [], at: now)
                }
            guard !reports.isEmpty else { continue }

            if second < failingBefore {
                book.noteFailed(reports, at: now)
            } else {
                book.noteSent(reports, at: now)
            }
            messages += reports.map { "\(second) \($0.state) \($0.kind)" }
        }
        return messages
    }

    /// The messages if one alarm gives way to another after 100 seconds.
    private func messages(about first: ClusterAlarm, replacedBy next: ClusterAlarm) -> [String] {
        messages { second in second < 100 ? [first] : [next] }
    }
}
