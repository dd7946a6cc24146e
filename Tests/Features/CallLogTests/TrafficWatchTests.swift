import Basics
import FoundationEssentials
import KeeperCore
import Localization
import Testing

@testable import Alarms
@testable import CallLog

@Suite struct TrafficWatchTests {
    /// A watch with a clock that begins at noon in Beijing.
    private struct Scene {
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

        /// Lets time pass, with the same calls at each step.
        mutating func run(for duration: Int, every step: Int = 10, _ calls: (Scene) -> [CallRecord]) {
            for _ in 0..<duration / step {
                seconds += step
                watch.observe(calls(self), at: now) { [isWeCom] _ in isWeCom }
            }
        }
    }

    private var scene = Scene()

    // MARK: Quotas

    @Test mutating func `one refusal raises the alarm, and a later success on that path ends it`() {
        scene.observe(scene.call(45009))
        scene.run(for: 600) { [$0.call(0, path: "/a/other")] }
        let calls = FailedCalls(app: AppID("wx1"), path: "/a/send", cause: .errcode(45009), clients: [])
        #expect(scene.alarms == [.quotaUsedUp(calls, isDaily: true)])

        scene.run(for: 10) { [$0.call(0)] }
        #expect(scene.alarms.isEmpty)
    }

    @Test mutating func `a success that was already on its way does not end it`() {
        scene.observe(scene.call(45009))
        scene.seconds += 1
        var slow = scene.call(0)
        slow.milliseconds = 1500
        scene.observe(slow)
        #expect(scene.alarms.count == 1)
    }

    @Test mutating func `it ends at midnight in Beijing`() {
        scene.observe(scene.call(45009))
        scene.seconds = 12 * 3600 - 1
        #expect(scene.alarms.count == 1)
        scene.seconds += 1
        #expect(scene.alarms.isEmpty)
    }

    @Test(arguments: [(45011, false), (45009, true), (45033, true)])
    mutating func `a limit per minute is not urgent, and its alarm passes by itself`(errcode: Int, isWeCom: Bool) {
        scene.isWeCom = isWeCom
        scene.observe(scene.call(errcode))
        #expect(scene.alarms.map(\.kind) == ["quota-exceeded"])
        #expect(scene.alarms.map(\.isUrgent) == [false])
        scene.seconds += 50
        #expect(scene.alarms.isEmpty)
    }

    @Test mutating func `neither one user's logins nor our own rate limit is a quota`() {
        var ours = scene.call(45011)
        ours.error = "rate-limited"
        scene.observe(ours, scene.call(45011, path: "/sns/jscode2session"))
        #expect(scene.alarms.isEmpty)
    }

    @Test mutating func `summaries that come again do not bring an alarm back`() {
        let rejection = scene.call(45009)
        scene.observe(rejection)
        scene.run(for: 10) { [$0.call(0)] }
        scene.observe(rejection)
        #expect(scene.alarms.isEmpty)
    }

    @Test mutating func `a clock that is set back hides no call`() {
        scene.observe(scene.call(0))
        scene.seconds -= 3600
        scene.observe(scene.call(45009))
        #expect(scene.alarms.count == 1)
    }

    // MARK: Failing calls

    @Test mutating func `five minutes of mostly failures name the path, the errcode and the clients`() throws {
        let calls = { (scene: Scene) in
            [scene.call(47003, times: 2, client: "crm"), scene.call(48001, path: "/a/b"), scene.call(0, client: "ok")]
        }
        scene.run(for: 300, calls)
        #expect(scene.alarms.isEmpty)

        scene.run(for: 10, calls)
        let alarms = scene.alarms
        let message = try #require(alarms.first).message
        let expected = """
            75% of calls failed in the last five minutes, mostly calls to /a/send (errcode 47003); \
            they came from crm (62, of which 62 failed), shop (31, of which 31 failed)
            """
        #expect(message.text() == expected)
        #expect(message.code == "calls-failing")
    }

    @Test mutating func `a long run of failures is named after its present cause`() throws {
        scene.run(for: 3600) { [$0.call(47003)] }
        scene.run(for: 300) { [$0.call(48001)] }

        let alarms = scene.alarms
        #expect(try #require(alarms.first).message.text().contains("errcode 48001"))
    }

    @Test mutating func `it ends soon after calls succeed again`() {
        scene.run(for: 400) { [$0.call(-1, times: 100)] }
        #expect(scene.alarms.count == 1)
        scene.run(for: 10, every: 2) { [$0.call(0)] }
        #expect(scene.alarms.isEmpty)
    }

    @Test mutating func `it ends when nobody calls any more`() {
        scene.run(for: 400) { [$0.call(-1)] }
        scene.seconds += 330
        #expect(scene.alarms.isEmpty)
    }

    @Test(arguments: [43004, 45015, 40003, 40029, 43101, 45047])
    mutating func `an errcode about one user is no reason`(errcode: Int) {
        scene.run(for: 900) { [$0.call(errcode, times: 100)] }
        #expect(scene.alarms.isEmpty)
    }

    @Test mutating func `a handful of failures is no reason`() {
        scene.run(for: 3600, every: 60) { [$0.call(48001)] }
        #expect(scene.alarms.isEmpty)
    }

    @Test mutating func `a minority of failures is no reason`() {
        scene.run(for: 900) { [$0.call(48001, times: 40), $0.call(0, times: 60)] }
        #expect(scene.alarms.isEmpty)
    }

    @Test mutating func `a quota that is used up is one alarm, not two`() {
        scene.run(for: 900) { [$0.call(45009, times: 10)] }
        #expect(scene.alarms.map(\.kind) == ["quota-exceeded"])
    }
}
