import KeeperCore
import KeeperHTTP
import Testing

@testable import KeeperNode

/// The book is tested directly, because its promises span hours.
@Suite struct AlarmBookTests {
    private let noToken = Alarm(shop, .noToken)
    private let stopped = Alarm(shop, .stopped(Trouble(errcode: 40125, summary: "wrong secret")))
    private let busy = Alarm(shop, .failing(Trouble(errcode: -1, summary: "busy")))

    /// Checks every five seconds, and returns one line per alarm sent.
    private func lines(
        until end: Int = 600, follows: Range<Int> = 0..<0, failsBefore: Int = 0, _ alarms: (Int) -> [Alarm]
    ) -> [String] {
        var book = AlarmBook()
        return stride(from: 0, to: end, by: 5).flatMap { second -> [String] in
            let now = Instant(.seconds(second))
            let (own, unowned) = follows.contains(second) ? ([], alarms(second)) : (alarms(second), [])
            guard let report = book.report(on: own, unowned: unowned, at: now) else { return [] }
            if second < failsBefore { book.failed(report, at: now) } else { book.sent(report, at: now) }
            return [("raised", report.raised), ("lasting", report.lasting), ("cleared", report.cleared)]
                .flatMap { state, alarms in alarms.map { "\(second) \(state) \($0.kind.rawValue)" } }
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
        let nodes = ["b", "c"].map {
            SeenMember(Member(name: NodeName($0), incarnation: 1, address: ""), silence: .seconds(60))
        }
        let missing = lines { [Alarm(nil, .nodeMissing($0 < 100 ? [nodes[0]] : nodes))] }
        #expect(missing == ["60 raised node-missing", "100 raised node-missing"])
    }

    @Test func formerLeaderSendsOnlyTheAllClear() {
        let sent = lines(until: 5000, follows: 30..<5000) { $0 <= 4000 ? [stopped, noToken] : [] }
        #expect(sent == ["0 raised stopped", "4060 cleared stopped"])
        #expect(lines(follows: 100..<300) { _ in [stopped] } == ["0 raised stopped"])
    }

    @Test func doesNotClearWhatItCannotSee() {
        #expect(lines { [Alarm(nil, $0 < 100 ? .noLeader : .storeUnreachable)] }.count == 2)
        #expect(lines { [$0 < 100 ? Alarm(shop.ticket(.jsapi), .noToken) : noToken] }.count == 2)
    }

    @Test func retriesAndClearsWhatMayHaveArrived() {
        #expect(lines(failsBefore: 10) { _ in [stopped] } == ["0 raised stopped", "30 raised stopped"])
        #expect(lines(failsBefore: 10) { $0 == 0 ? [stopped] : [] } == ["0 raised stopped", "60 cleared stopped"])
    }

    @Test func floodSlowsDownAndHidesNoOtherKind() {
        let flood = (0..<200).map { Alarm(AppID("wx\($0)"), busy.reason) }
        let sent = lines(until: 1400) { flood + ($0 >= 1000 ? [stopped] : []) }
        let expected = [60, 70, 90, 130, 210, 370, 690, 1290].flatMap {
            repeatElement("\($0) raised failing", count: 10)
        }
        #expect(sent.filter { $0.hasSuffix("failing") } == expected)
        #expect(sent.contains("1000 raised stopped"))
    }
}
