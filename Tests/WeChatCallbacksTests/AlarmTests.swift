import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Testing

@testable import WeChatCallbacks

@Suite struct CallbackAlarmTests {
    private let now = Date(timeIntervalSince1970: 1_800_000_000)
    private let crm = Subscriber.ID(app: AppID("wx1"), name: "crm")
    private let pay = Subscriber.ID(app: AppID("wx1"), name: "pay")

    private func alarms(
        for id: Subscriber.ID,
        percent: Int = 0,
        _ change: (inout InboxReport.Queue) -> Void = { _ in }
    ) throws -> [CallbackAlarm] {
        let subscribers = "{ id: crm, url: 'http://a' }, { id: pay, url: 'http://b', replies: only }"
        var report = InboxReport()
        report.maxBytes = 100
        report.bytes = percent
        change(&report.queues[id, default: InboxReport.Queue()])
        return report.alarms(on: NodeName("a"), in: try Directory(subscribers: subscribers), at: now)
    }

    @Test func `an event that has waited five minutes is an alarm, with the last error`() throws {
        #expect(try alarms(for: crm) { $0.oldest = now - 299 } == [])

        let late = try alarms(for: crm) {
            $0.oldest = now - 300
            $0.backlog = 7
            $0.lastFailure = .status(500)
            $0.lastFailedAt = now - 20
        }
        #expect(late == [.eventsWaiting(crm, count: 7, age: .seconds(300), .status(500))])
    }

    @Test func `a loss is an alarm for an hour`() throws {
        #expect(try alarms(for: crm) { $0.lastLostAt = now - 3599 } == [.eventsLost(crm, count: 0)])
        #expect(try alarms(for: crm) { $0.lastLostAt = now - 3600 } == [])
    }

    @Test func `the alarm about the size comes at half of it`() throws {
        #expect(try alarms(for: crm, percent: 49) == [])
        #expect(try alarms(for: crm, percent: 50) == [.inboxFilling(percent: 50)])
    }

    @Test func `one failure is an alarm only for a subscriber without a queue`() throws {
        func fail(_ queue: inout InboxReport.Queue) {
            queue.lastFailure = .timedOut
            queue.lastFailedAt = now
        }

        #expect(try alarms(for: crm, fail) == [])
        #expect(try alarms(for: pay, fail) == [.pushesUnanswered(pay, .timedOut)])
    }

    @Test func `while Redis is away, the inbox is an alarm only if the spool fails too`() {
        let node = NodeName("a")
        var trouble = InboxTrouble(addingError: .timedOut, isInCluster: true, isStoreWorking: true)
        #expect(trouble.alarms(on: node, at: now) == [.inboxFailing(node, .timedOut, isSpooling: true)])

        trouble.isStoreWorking = false
        #expect(trouble.alarms(on: node, at: now) == [])

        trouble.spoolError = .timedOut
        #expect(trouble.alarms(on: node, at: now) == [.inboxFailing(node, .timedOut, isSpooling: false)])
    }

    @Test func `a rejected claim is an alarm for a minute`() {
        let node = NodeName("a")
        let loading = StoreError.rejected(.redis(.loading))
        let trouble = InboxTrouble(
            rejectedClaim: .init(error: loading, at: now),
            isInCluster: true,
            isStoreWorking: true
        )

        #expect(trouble.alarms(on: node, at: now + 59) == [.inboxFailing(node, loading, isSpooling: false)])
        #expect(trouble.alarms(on: node, at: now + 60) == [])
    }

    @Test func `refusals are an alarm unless genuine pushes come between them, and for an hour at most`() {
        let node = NodeName("a")
        var watch = RefusalWatch()
        for _ in 1...4 {
            watch.noteRefusal(.wrongSignature, of: crm.app, at: now)
        }
        var interrupted = watch
        interrupted.noteGenuinePush(for: crm.app)
        interrupted.noteRefusal(.wrongKey, of: crm.app, at: now)
        watch.noteRefusal(.wrongKey, of: crm.app, at: now)

        #expect(interrupted.alarms(on: node, at: now) == [])
        #expect(watch.alarms(on: node, at: now) == [.pushesRefused(crm.app, at: node, .wrongKey)])
        #expect(watch.alarms(on: node, at: now + 3601) == [])
    }
}
