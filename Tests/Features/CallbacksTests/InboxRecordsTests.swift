import Basics
import FoundationEssentials
import KeeperConfiguration
import Testing

@testable import Callbacks
@testable import KeeperCore

@Suite struct InboxRecordsTests {
    private let now = Date(timeIntervalSince1970: 1_800_000_000)
    private let b = NodeName("b")
    private var records = InboxRecords([NodeName("b"): Roster.Backlog()])

    private func report(holding count: Int, in inbox: String = "old", age: TimeInterval = 0) -> InboxReport {
        let queue = QueueReport(heldCount: count, unqueuedCount: count)
        return InboxReport(node: b, inbox: inbox, queues: [crm: queue], changedAt: now - age)
    }

    private var strandedCount: Int? { records.changes[b]?.unqueuedEvents }

    @Test mutating func `an older report does not replace the one that a node left when it stopped`() {
        records.recordOwn(report(holding: 0), lag: .zero, at: now)
        records.update(running: [], redis: SharedQueue.Snapshot(), at: now)

        records.recordLastSeen(report(holding: 3, age: 1))

        #expect(strandedCount == 0)
    }

    @Test(arguments: [(9.0, 1), (10, 2), (-3600, 2)])
    mutating func `a running node updates its record every ten seconds at most`(age: Double, expected: Int) {
        records.recordOwn(report(holding: 1, age: age), lag: InboxRecords.maxLag, at: now - age)
        records.recordOwn(report(holding: 2), lag: InboxRecords.maxLag, at: now)

        #expect(strandedCount == expected)
    }

    @Test mutating func `a node that missed a discard records its events again`() {
        records.recordOwn(report(holding: 3), lag: .zero, at: now)
        records.forget(crm, except: [])

        records.recordOwn(report(holding: 3), lag: .zero, at: now)

        #expect(strandedCount == 3)
    }

    @Test mutating func `an inbox that runs under a new name is no longer stranded`() {
        records.recordLastSeen(report(holding: 3))

        records.update(
            running: [InboxReport(node: NodeName("c"), inbox: "old")],
            redis: SharedQueue.Snapshot(),
            at: now
        )

        #expect(records.records.isEmpty)
    }

    @Test mutating func `a replaced inbox is remembered for an hour, even if its node stops again`() {
        records.recordLastSeen(report(holding: 3))
        records.update(running: [report(holding: 0, in: "new")], redis: SharedQueue.Snapshot(), at: now)

        records.update(running: [], redis: SharedQueue.Snapshot(), at: now + 3600)
        #expect(records.records.map(\.isReplaced) == [true])

        records.update(running: [], redis: SharedQueue.Snapshot(), at: now + 3601)
        #expect(records.records.isEmpty)
    }

    @Test mutating func `an inbox that comes back no longer counts as replaced`() {
        records.recordLastSeen(report(holding: 3))
        records.update(running: [report(holding: 0, in: "new")], redis: SharedQueue.Snapshot(), at: now)

        records.update(running: [report(holding: 3)], redis: SharedQueue.Snapshot(), at: now)

        #expect(strandedCount == 3)
    }

    @Test mutating func `a discard clears the count of a node that it has not reached`() {
        records.recordLastSeen(report(holding: 3))

        records.forget(crm, except: [b])
        #expect(strandedCount == 3)

        records.forget(crm, except: [])
        #expect(strandedCount == 0)
    }

    /// Never edit the sample, because other versions read and write this format.
    @Test func `the format of reports and their records is stable`() throws {
        let sample = """
            {"isReplaced": true, "lostAt": 9, "report": {"canUseQueues": true, "changedAt": 8, "inbox": "ff",
             "keyUses": [{"app": "wx1", "digest": "dd", "timestamp": 7}], "lastRedisLoss": 6, "node": "b",
             "queues": [{"app": "hr", "corporation": "ww1", "name": "crm"},
               {"heldCount": 3, "isFull": false, "lastFailure": {"at": 5, "cause": {"status": {"_0": 500}}},
                "lastLostAt": 4, "lostCount": 1, "oldest": 3, "unqueuedCount": 2}],
             "unreachable": [{"app": "wx1", "name": "bot"}]}}
            """
        let record = try JSON.decode(InboxRecords.Record.self, from: sample.utf8)

        #expect(String(utf8: JSON.encode(record)) == sample.filter { !$0.isWhitespace })
    }
}
