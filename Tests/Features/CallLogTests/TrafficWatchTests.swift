import Basics
import FoundationEssentials
import KeeperCore
import Localization
import Testing

@testable import Alarms
@testable import CallLog

@Suite struct TrafficWatchTests {
    /// A `TrafficWatch` with a fake clock that starts at noon Beijing time.
    private struct Fixture {
        private static let noon = 20_000 * 86_400 + 4 * 3600

        var watch = TrafficWatch()
        var seconds = 0
        var isWeCom = false

        var now: Date { Date(unixMilliseconds: (Self.noon + seconds) * 1000) }

        var alarms: [Alarm] {
            mutating get { watch.alarms(at: now) { _ in [] } }
        }

        func call(_ errcode: Int, times: Int = 1, client: String = "shop", path: String = "/a/send") -> CallRecord {
            var call = CallRecord(at: now, client: client, app: "wx1", path: path)
            call.errcode = errcode
            call.count = times
            return call
        }

        mutating func observe(_ calls: CallRecord...) {
            watch.observe(calls, at: now) { [isWeCom] _ in isWeCom }
        }

        /// Advances the clock, making the same calls at each step.
        mutating func run(for duration: Int, every step: Int = 10, _ calls: (Fixture) -> [CallRecord]) {
            for _ in 0..<duration / step {
                seconds += step
                watch.observe(calls(self), at: now) { [isWeCom] _ in isWeCom }
            }
        }
    }

    private var fixture = Fixture()

    // MARK: Quotas

    @Test mutating func `one quota error raises the alarm, and a later success on that path clears it`() {
        fixture.observe(fixture.call(45009))
        fixture.run(for: 600) { [$0.call(0, path: "/a/other")] }
        let calls = FailedCalls(app: AppID("wx1"), path: "/a/send", cause: .errcode(45009), clients: [])
        #expect(fixture.alarms == [.quotaExceeded(calls, isDaily: true)])

        fixture.run(for: 10) { [$0.call(0)] }
        #expect(fixture.alarms.isEmpty)
    }

    @Test mutating func `a success that was already in flight does not clear the quota alarm`() {
        fixture.observe(fixture.call(45009))
        fixture.seconds += 1
        var slow = fixture.call(0)
        slow.milliseconds = 1500
        fixture.observe(slow)
        #expect(fixture.alarms.count == 1)
    }

    @Test mutating func `the quota alarm clears at midnight Beijing time`() {
        fixture.observe(fixture.call(45009))
        fixture.seconds = 12 * 3600 - 1
        #expect(fixture.alarms.count == 1)
        fixture.seconds += 1
        #expect(fixture.alarms.isEmpty)
    }

    @Test(arguments: [(45011, false), (45009, true), (45033, true)])
    mutating func `a per-minute limit raises a non-urgent alarm that expires`(errcode: Int, isWeCom: Bool) {
        fixture.isWeCom = isWeCom
        fixture.observe(fixture.call(errcode))
        #expect(fixture.alarms.map(\.kind) == ["quota-exceeded"])
        #expect(fixture.alarms.map(\.isUrgent) == [false])
        fixture.seconds += 50
        #expect(fixture.alarms.isEmpty)
    }

    @Test mutating func `per-user login limits and our own rate limit raise no quota alarm`() {
        var ours = fixture.call(45011)
        ours.error = "rate-limited"
        fixture.observe(ours, fixture.call(45011, path: "/sns/jscode2session"))
        #expect(fixture.alarms.isEmpty)
    }

    @Test mutating func `a replayed summary does not raise the alarm again`() {
        let rejection = fixture.call(45009)
        fixture.observe(rejection)
        fixture.run(for: 10) { [$0.call(0)] }
        fixture.observe(rejection)
        #expect(fixture.alarms.isEmpty)
    }

    @Test mutating func `calls are still observed after the clock goes backwards`() {
        fixture.observe(fixture.call(0))
        fixture.seconds -= 3600
        fixture.observe(fixture.call(45009))
        #expect(fixture.alarms.count == 1)
    }

    // MARK: Failing calls

    @Test mutating func `five minutes of failures raise an alarm with the path, errcode and clients`() throws {
        let calls: (Fixture) -> [CallRecord] = {
            [$0.call(47003, times: 2, client: "crm"), $0.call(48001, path: "/a/b"), $0.call(0, client: "ok")]
        }
        fixture.run(for: 300, calls)
        #expect(fixture.alarms.isEmpty)

        fixture.run(for: 10, calls)
        let alarms = fixture.alarms
        let message = try #require(alarms.first).message
        let expected = """
            75% of calls failed in the last five minutes, mostly calls to /a/send (errcode 47003); \
            they came from crm (62, of which 62 failed), shop (31, of which 31 failed)
            """
        #expect(message.text() == expected)
        #expect(message.code == "calls-failing")
    }

    @Test mutating func `the failure alarm reports the most recent cause`() throws {
        fixture.run(for: 3600) { [$0.call(47003)] }
        fixture.run(for: 300) { [$0.call(48001)] }

        let alarms = fixture.alarms
        #expect(try #require(alarms.first).message.text().contains("errcode 48001"))
    }

    @Test mutating func `the failure alarm clears soon after calls succeed again`() {
        fixture.run(for: 400) { [$0.call(-1, times: 100)] }
        #expect(fixture.alarms.count == 1)
        fixture.run(for: 10, every: 2) { [$0.call(0)] }
        #expect(fixture.alarms.isEmpty)
    }

    @Test mutating func `the failure alarm clears when the calls stop`() {
        fixture.run(for: 400) { [$0.call(-1)] }
        fixture.seconds += 330
        #expect(fixture.alarms.isEmpty)
    }

    @Test(arguments: [43004, 45015, 40003, 40029, 43101, 45047])
    mutating func `an errcode about a single user raises no alarm`(errcode: Int) {
        fixture.run(for: 900) { [$0.call(errcode, times: 100)] }
        #expect(fixture.alarms.isEmpty)
    }

    @Test mutating func `occasional failures raise no alarm`() {
        fixture.run(for: 3600, every: 60) { [$0.call(48001)] }
        #expect(fixture.alarms.isEmpty)
    }

    @Test mutating func `a failure rate below half raises no alarm`() {
        fixture.run(for: 900) { [$0.call(48001, times: 40), $0.call(0, times: 60)] }
        #expect(fixture.alarms.isEmpty)
    }

    @Test mutating func `an exhausted quota does not also raise the failure alarm`() {
        fixture.run(for: 900) { [$0.call(45009, times: 10)] }
        #expect(fixture.alarms.map(\.kind) == ["quota-exceeded"])
    }
}
