import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperNode
import Testing

@testable import Alarms
@testable import Callbacks

@Suite struct CallbackAlarmTests {
    private let now = Date(timeIntervalSince1970: 1_800_000_000)
    private let node = NodeName("a")
    private let worker = Subscriber.ID(app: AppID("wx1"), name: "worker")

    /// Returns a node's alarms after applying `change` to its report for one subscriber.
    private func alarms(
        for id: Subscriber.ID,
        _ change: (inout QueueReport) -> Void
    ) throws -> [Alarm] {
        let subscribers = """
            { id: crm, url: 'http://a' }, { id: bot, url: 'http://b', replies: true }, \
            { id: worker, client: worker }
            """
        var report = InboxReport(node: node)
        change(&report.queues[id, default: QueueReport()])
        return InboxOverview(own: report, redis: nil).eventAlarms(in: try Directory(subscribers: subscribers), at: now)
    }

    @Test func `the backlog is the Redis queue plus each node's unqueued events`() {
        let own = InboxReport(node: node, queues: [crm: QueueReport(heldCount: 30, unqueuedCount: 2)])
        let other = InboxReport(node: NodeName("b"), queues: [crm: QueueReport(heldCount: 50, unqueuedCount: 10)])
        let redis = SharedQueue.Snapshot(queues: [crm: .init(count: 60, oldest: now)])
        let overview = InboxOverview(own: own, peers: [other], redis: redis)

        #expect(overview.queue(of: crm).backlog == 72)
        #expect(overview.unqueuedCount == 12)
    }

    @Test func `an event that has waited five minutes raises an alarm with the last error`() throws {
        #expect(try alarms(for: crm) { $0 = QueueReport(heldCount: 7, oldest: now - 60) } == [])
        let early = try alarms(for: crm) { $0 = QueueReport(heldCount: 7, oldest: now - 299) }
        #expect(early.map(\.isConsoleOnly) == [true])

        let late = try alarms(for: crm) {
            $0 = QueueReport(heldCount: 7, oldest: now - 300)
            $0.lastFailure = DatedFailure(cause: .status(500), at: now - 20)
        }
        #expect(late == [.eventsWaiting(crm, count: 7, age: .seconds(300), DeliveryFailure.status(500).message)])
    }

    @Test func `a subscriber is not blamed for the events on a stopped node`() throws {
        let held = QueueReport(heldCount: 5, unqueuedCount: 5, oldest: now - 400)
        let stopped = InboxRecords.Record(report: InboxReport(node: NodeName("b"), queues: [crm: held]))
        let overview = InboxOverview(own: InboxReport(node: node), records: [stopped], redis: SharedQueue.Snapshot())

        #expect(overview.eventAlarms(in: try Directory(subscribers: "{ id: crm, url: 'http://a' }"), at: now) == [])
    }

    @Test func `lost events raise an alarm for an hour`() throws {
        #expect(try alarms(for: crm) { $0.lastLostAt = now - 3599 } == [.eventsLost(crm, count: 0)])
        #expect(try alarms(for: crm) { $0.lastLostAt = now - 3600 } == [])
    }

    @Test(arguments: ["wwrival", "wwours"])
    func `only its own corporation sees a subscriber's alarms`(corporation: String) throws {
        let yaml = """
            apps: [{ appid: hr, kind: wecom, corpid: \(corporation), secret: { value: the-secret-of-the-app } }]
            clients: [{ id: team, key: { value: the-key-of-the-team-0123456789 }, apps: [hr], can: [observe] }]
            """
        let directory = Directory(try Configuration(yaml: yaml))
        let scope = Scope(of: try #require(directory.client(id: "team")), in: directory, tenures: Tenures())
        let id = Subscriber.ID(app: AppID("hr"), name: "bot", corporation: "wwrival")
        let alarms: [Alarm] = [
            .eventsWaiting(id, count: 1, age: .zero, nil), .eventsLost(id, count: 1), .queueFull(id),
        ]

        #expect(alarms.limited(to: scope) == (corporation == "wwrival" ? alarms : []))
    }

    @Test func `a full queue raises an alarm only for a pull subscriber`() throws {
        #expect(try alarms(for: crm) { $0 = QueueReport(heldCount: 1, isFull: true) } == [])
        #expect(try alarms(for: worker) { $0 = QueueReport(heldCount: 1, isFull: true) } == [.queueFull(worker)])
    }

    @Test(arguments: [(59, 3, false), (60, 0, false), (60, 3, true)])
    func `events stranded on a stopped node raise an alarm after a minute`(
        seconds: Int,
        count: Int,
        isAlarm: Bool
    ) {
        var other = ClusterMember(NodeStatus(name: NodeName("b"), incarnation: 2, address: ""), state: .stopped)
        other.silence = .seconds(seconds)
        other.unqueuedEvents = count

        let alarms = InboxOverview.strandedEventAlarms(on: [other])
        #expect(alarms == (isAlarm ? [.eventsStranded(other.name, count: count)] : []))
    }

    @Test func `an inbox raises an alarm when it is half full`() {
        var overview = InboxOverview()
        overview.disk = InboxOverview.Usage(bytes: 49, maxBytes: 100)
        #expect(overview.diskAlarms(on: node, at: now) == [])

        overview.disk.bytes = 50
        #expect(overview.diskAlarms(on: node, at: now) == [.inboxFilling(node, percent: 50)])
    }
}
