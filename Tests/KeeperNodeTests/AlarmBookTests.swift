import KeeperCore
import Testing

@testable import KeeperNode

/// The book is tested directly, because its promises span hours.
@Suite struct AlarmBookTests {
    private let noToken = Alarm.noToken(CredentialID(shop), nil)
    private let stopped = Alarm.stopped(
        CredentialID(shop),
        FetchFailure(refusedWith: WeChatError(.wrongSecret, errcode: 40125))
    )
    private let busy = Alarm.failing(CredentialID(shop), FetchFailure(refusedWith: WeChatError(.busy, errcode: -1)))

    /// Checks every five seconds, and returns one line per group sent.
    private func lines(
        until end: Int = 600,
        follows: Range<Int> = 0..<0,
        failsBefore: Int = 0,
        _ alarms: (Int) -> [Alarm]
    ) -> [String] {
        var book = AlarmBook()
        return stride(from: 0, to: end, by: 5).flatMap { second -> [String] in
            let now = Instant(.seconds(second))
            let (own, unowned) = follows.contains(second) ? ([], alarms(second)) : (alarms(second), [])
            let groups = book.due(own, unowned: unowned, at: now)
            guard !groups.isEmpty else { return [] }
            if second < failsBefore { book.failed(groups, at: now) } else { book.sent(groups, at: now) }
            return groups.map { "\(second) \($0.state) \($0.alarms[0].kind.rawValue)" }
        }
    }

    @Test func raisesAfterAMinuteRemindsHourlyAndClearsOnce() {
        let sent = lines(until: 9000) { $0 <= 4000 ? [noToken] : [] }
        #expect(sent == ["60 raised no-token", "3660 lasting no-token", "4060 cleared no-token"])
    }

    @Test func ignoresWhatPassesButNotWhatFlickers() {
        #expect(lines { $0 % 100 < 50 ? [noToken] : [] }.isEmpty)
        #expect(lines { $0 % 10 == 0 ? [noToken] : [] } == ["60 raised no-token"])
    }

    @Test func oneMatterIsOneAlarmUntilItNeedsAnotherRemedy() {
        #expect(lines { [$0 % 200 < 100 ? stopped : busy] } == ["0 raised stopped"])
        #expect(lines { [$0 < 100 ? busy : stopped] } == ["60 raised failing", "100 raised stopped"])
        let nodes = ["b", "c"].map { Alarm.nodeMissing(NodeName($0), silence: .seconds(10)) }
        #expect(lines { $0 < 100 ? [nodes[0]] : nodes } == ["60 raised node-missing", "160 raised node-missing"])
    }

    @Test func aRefusalFromRedisIsNewsForAnotherReasonButNotForAnotherCommand() {
        let first = Alarm.storeRefuses(.redis(.noPermission, command: "HSET"))
        let otherCommand = Alarm.storeRefuses(.redis(.noPermission, command: "ZADD"))
        let otherReason = Alarm.storeRefuses(.redis(.outOfMemory))
        #expect(lines { [$0 < 100 ? first : otherCommand] } == ["60 raised redis-refusing"])
        #expect(
            lines { [$0 < 100 ? first : otherReason] } == ["60 raised redis-refusing", "100 raised redis-refusing"]
        )
    }

    @Test func anExpiringCertificateIsReportedAtOnceAndThenDaily() {
        let expiring = Alarm.certificateExpiring(NodeName("a"), .server, timeLeft: .seconds(1_000_000))

        let sent = lines(until: 90_000) { _ in [expiring] }

        #expect(sent == ["0 raised certificate-expiring", "86400 lasting certificate-expiring"])
    }

    @Test func aCertificateThatExpiresIsNewsAndNoAllClear() {
        let expiring = Alarm.certificateExpiring(NodeName("a"), .server, timeLeft: .seconds(100))
        let expired = Alarm.certificateExpired(NodeName("a"), .server)

        let sent = lines { second in second < 100 ? [expiring] : [expired] }

        #expect(sent == ["0 raised certificate-expiring", "100 raised certificate-expired"])
    }

    @Test func aTokenThatWillNotComeIsReportedAtOnce() {
        #expect(lines { _ in [stopped, noToken] } == ["0 raised no-token", "0 raised stopped"])
    }

    @Test func formerLeaderSendsOnlyTheAllClear() {
        let other = Alarm.noToken(CredentialID(AppID("wx2")), nil)
        let sent = lines(until: 5000, follows: 30..<5000) { $0 <= 4000 ? [stopped, other] : [] }
        #expect(sent == ["0 raised stopped", "4060 cleared stopped"])
        #expect(lines(follows: 100..<300) { _ in [stopped] } == ["0 raised stopped"])
    }

    @Test func doesNotClearWhatItCannotSee() {
        #expect(lines { [$0 < 100 ? .noLeader : .storeUnreachable(cause: nil)] }.count == 2)
        #expect(lines { [$0 < 100 ? .noToken(CredentialID(shop, ticket: .jsapi), nil) : noToken] }.count == 2)
    }

    @Test func retriesAndClearsWhatMayHaveArrived() {
        #expect(lines(failsBefore: 10) { _ in [stopped] } == ["0 raised stopped", "30 raised stopped"])
        #expect(lines(failsBefore: 10) { $0 == 0 ? [stopped] : [] } == ["0 raised stopped", "60 cleared stopped"])
    }

    @Test func floodIsGroupedSlowsDownAndHidesNoOtherKind() {
        let flood = (0..<80).map { number in
            var error = WeChatError(.busy, errcode: -1, app: AppID("wx\(number)"))
            error.requestID = Excerpt("\(number)")
            return Alarm.failing(CredentialID(AppID("wx\(number)")), FetchFailure(refusedWith: error))
        }
        let sent = lines(until: 400) { flood.prefix($0 / 5 + 1) + ($0 >= 300 ? [stopped] : []) }
        let expected = [60, 70, 90, 130, 210, 370].map { "\($0) raised failing" }
        #expect(sent.filter { $0.hasSuffix("failing") } == expected)
        #expect(sent.contains("300 raised stopped"))
    }
}
