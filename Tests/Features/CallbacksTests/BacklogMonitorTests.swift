import Basics
import FoundationEssentials
import GRDB
import KeeperConfiguration
import Storage
import Synchronization
import TestSupport
import Testing

@testable import Callbacks
@testable import KeeperCore
@testable import KeeperNode
@testable import ServerFixtures

@Suite(.throttled) struct BacklogMonitorTests {
    /// The other node's status, as the monitored node sees it.
    private final class Peer: Sendable {
        private let status = Mutex<[NodeStatus]>([])

        var sections: StatusSections { StatusSections(peers: { self.status.withLock { $0 } }) }

        /// Nil makes the peer disappear.
        func publish(_ report: InboxReport?) {
            let sections = StatusSections()
            sections.set("backlog", json: JSON.encode(report))
            var member = NodeStatus(name: report?.node ?? NodeName("b"), incarnation: 1, address: "")
            member.sections = sections.summary
            status.withLock { $0 = report == nil ? [] : [member] }
        }
    }

    private let prefix = "wxkeeper:{prod}:events:"
    private let b = NodeName("b")
    private let peer = Peer()
    private let host: FakeNode

    init() throws {
        let directory = try Directory(subscribers: "{ id: crm, url: 'http://a' }")
        host = FakeNode(directory.configuration, sections: peer.sections)
        host.with { state in
            for name in ["a", "b", "c"] {
                state.roster.register(
                    NodeStatus(name: NodeName(name), incarnation: 1, address: ""),
                    as: .lost,
                    at: .origin
                )
            }
        }
    }

    private func makeStore(_ inbox: Inbox, _ queue: SharedQueue) -> (EventStore, Relay) {
        let store = EventStore(inbox: inbox, shared: queue, keyring: Keyring(Secret("s")), directory: host.directory)
        store.markInUse()
        return (store, Relay(store: store, directory: host.directory))
    }

    private func makeMonitor(_ name: String, _ inbox: Inbox, _ queue: SharedQueue) -> BacklogMonitor {
        let (store, relay) = makeStore(inbox, queue)
        return BacklogMonitor(
            node: host,
            host: host,
            sections: host.sections,
            report: OwnReport(node: NodeName(name)),
            store: store,
            relay: relay
        )
    }

    /// Returns node b's report, as of two hours ago, when it held two events.
    private func reportOfTwoEvents(in queue: SharedQueue, isQueued: Bool) async throws -> InboxReport {
        if isQueued {
            try await queue.add(events: [event(1, at: .now - 7300), event(2, at: .now - 7300)])
        }
        let held = QueueReport(heldCount: 2, unqueuedCount: isQueued ? 0 : 2)
        let loss = try await queue.snapshot().lastLoss
        // Losses are told apart by the millisecond.
        try await eventually("the clock has advanced") { Date.now > loss + 0.002 }
        return InboxReport(node: b, inbox: "old", queues: [crm: held], lastRedisLoss: loss, changedAt: .now - 7200)
    }

    private func addStoppedNode(to queue: SharedQueue, isQueued: Bool) async throws {
        var records = InboxRecords(host.backlogs)
        records.recordLastSeen(try await reportOfTwoEvents(in: queue, isQueued: isQueued))
        try #require(await host.updateBacklogs(records.changes))
    }

    /// Adds event 1 as a row that is too old for the frequent checks.
    private func addLongOfferedRow(to inbox: Inbox, in folder: String) async throws {
        try await inbox.add(events: [event(1)], isOffered: true)
        let database = try DatabaseQueue(path: folder + "/inbox.sqlite")
        try await database.write { try $0.execute(sql: "UPDATE event SET due = 1") }
        try database.close()
    }

    @Test(arguments: ["queue:wx1/crm:ids", "sizes", "epoch"])
    func `a stopped node's events count as stranded once Redis loses them`(key: String) async throws {
        try await withSharedQueue { queue, server in
            try await withInbox { inbox, _ in
                let monitor = makeMonitor("a", inbox, queue)
                try await addStoppedNode(to: queue, isQueued: true)
                await monitor.refresh()
                #expect(monitor.overview.unqueuedCount == 0)

                try await server.run("DEL", prefix + key)
                await monitor.refresh()
                #expect(monitor.overview.unqueuedCount == 2)
                #expect(host.backlogs[b]?.unqueuedEvents == 2)
            }
        }
    }

    @Test func `events count as stranded even if no node was running when Redis lost them`() async throws {
        try await withSharedQueue { queue, server in
            try await withInbox { inbox, _ in
                try await addStoppedNode(to: queue, isQueued: true)
                try await server.run("FLUSHDB")

                await makeMonitor("a", inbox, queue).refresh()

                #expect(host.backlogs[b]?.unqueuedEvents == 2)
            }
        }
    }

    @Test func `a stopped node's events do not count as stranded once they are delivered`() async throws {
        try await withSharedQueue { queue, server in
            try await withInbox { inbox, _ in
                let monitor = makeMonitor("a", inbox, queue)
                try await addStoppedNode(to: queue, isQueued: true)
                try await queue.settle([.delivered(event(1).key)])
                await monitor.refresh()

                try await server.run("FLUSHDB")
                await monitor.refresh()

                #expect(monitor.overview.unqueuedCount == 1)
            }
        }
    }

    @Test(arguments: [true, false])
    func `the roster gets the last report of a node that disappears`(hasRedis: Bool) async throws {
        try await withSharedQueue { queue, server in
            try await withInbox { inbox, _ in
                let monitor = makeMonitor("a", inbox, queue)
                peer.publish(try await reportOfTwoEvents(in: queue, isQueued: false))
                if !hasRedis {
                    await server.stop()
                }
                await monitor.refresh()

                peer.publish(nil)
                await monitor.refresh()

                #expect(host.backlogs[b]?.unqueuedEvents == 2)
            }
        }
    }

    @Test func `a node checks its rows after a loss, even if another has refilled the queue`() async throws {
        try await withSharedQueue { queue, server in
            try await withInbox { inbox, folder in
                let (store, relay) = makeStore(inbox, queue)
                let monitor = BacklogMonitor(
                    node: host,
                    host: host,
                    sections: host.sections,
                    report: OwnReport(node: NodeName("a")),
                    store: store,
                    relay: relay
                )
                _ = try await reportOfTwoEvents(in: queue, isQueued: true)
                try await addLongOfferedRow(to: inbox, in: folder)
                await monitor.refresh()
                await relay.reconcile(unreadable: [])

                try await server.run("FLUSHDB")
                try await queue.add(events: [event(2)])
                await monitor.refresh()
                await relay.reconcile(unreadable: [])

                #expect(try await queue.statuses(of: [event(1).key]) == [.queued])
            }
        }
    }

    @Test func `events that wait in Redis or for room in it are not written again`() async throws {
        try await withSharedQueue(budget: 20_000) { queue, _ in
            try await withInbox { inbox, folder in
                let (_, relay) = makeStore(inbox, queue)
                let log = { FileManager.default.contents(atPath: folder + "/inbox.sqlite-wal") }
                try await inbox.add(events: (1...50).map { event($0) })
                // An offer that times out leaves the queue marked as full too, so also wait for events in Redis.
                try await eventually("the queue is full") {
                    await relay.reconcile(unreadable: [])
                    return (try? await queue.statuses(of: [event(1).key])) == [.queued]
                }
                try #require(relay.fullQueues == [crm])
                let before = try #require(log())

                for _ in 1...30 {
                    await relay.reconcile(unreadable: [])
                }

                #expect(log() == before)
            }
        }
    }

    @Test func `a node with many queues visits them early if Redis has lost data`() async throws {
        try await withSharedQueue { queue, server in
            try await withInbox { inbox, _ in
                let monitor = makeMonitor("a", inbox, queue)
                try await inbox.add(
                    events: (1...1000).map { event(1, for: Subscriber.ID(app: crm.app, name: "s\($0)")) }
                )
                try await addStoppedNode(to: queue, isQueued: true)
                try await eventually("the monitor knows its peers") {
                    await monitor.refreshIfDue()
                    return monitor.overview.knowsAllPeers
                }

                try await server.run("FLUSHDB")
                await monitor.refreshIfDue()

                #expect(host.backlogs[b]?.unqueuedEvents == 2)
            }
        }
    }

    @Test func `an idle node's status and record stay the same`() async throws {
        try await withSharedQueue { queue, _ in
            try await withInbox { inbox, _ in
                try await inbox.add(events: [event(1), event(2, for: bot)])
                let monitor = makeMonitor("a", inbox, queue)
                await monitor.refresh(lag: .zero)
                await monitor.refresh(lag: .zero)
                let summary = host.sections.summary
                let backlogs = host.backlogs

                await monitor.refresh(lag: .zero)

                #expect(host.sections.summary == summary)
                #expect(host.backlogs == backlogs)
                #expect(backlogs[NodeName("a")]?.unqueuedEvents == 2)
            }
        }
    }

    @Test func `events that look expired when a node starts stay on its disk and in Redis`() async throws {
        try await withSharedQueue { queue, _ in
            try await withInbox { inbox, _ in
                let old = event(1, at: .now - 15 * 86_400)
                try await inbox.add(events: [old], isOffered: true)
                try await queue.add(events: [old])

                await makeMonitor("a", inbox, queue).refresh()

                #expect(try await inbox.summary().queues[crm]?.heldCount == 1)
                #expect(try await queue.statuses(of: [old.key]) == [.queued])
            }
        }
    }

    @Test(arguments: [true, false])
    func `a restarted node reports lost events only if its inbox was replaced`(isReadable: Bool) async throws {
        try await withSharedQueue { queue, _ in
            try await withInbox { inbox, _ in
                let inbox = isReadable ? inbox : Inbox(folder: "/dev/null/state", maxBytes: 1)
                let monitor = makeMonitor("b", inbox, queue)
                try await addStoppedNode(to: queue, isQueued: false)
                await monitor.refresh()

                let alarms = monitor.overview.eventAlarms(in: try Directory(subscribers: ""), at: .now)
                #expect(alarms.contains(.inboxReplaced(b, count: 2)) == isReadable)
            }
        }
    }

    @Test(arguments: [("a", true), ("c", false)])
    func `of two nodes with copies of one inbox, the last by name picks a new id`(
        other: String,
        isLast: Bool
    ) async throws {
        try await withSharedQueue { queue, _ in
            try await withInbox { inbox, _ in
                let id = try await inbox.summary().id
                peer.publish(InboxReport(node: NodeName(other), inbox: id))

                await makeMonitor("b", inbox, queue).refresh()

                #expect(try await (inbox.summary().id != id) == isLast)
            }
        }
    }

    @Test func `a node removes only its own events for an unknown subscriber from Redis`() async throws {
        try await withSharedQueue { queue, _ in
            try await withInbox { inbox, _ in
                let (_, relay) = makeStore(inbox, queue)
                let events = [event(1, for: bot), event(2, for: bot)]
                try await inbox.add(events: [events[0]], isOffered: true)
                try await queue.add(events: events)

                try await eventually("the event is only on disk") {
                    await relay.reconcile(unreadable: [])
                    return try await inbox.summary().queues[bot]?.unqueuedCount == 1
                }
                #expect(try await queue.statuses(of: events.map(\.key)) == [.missing, .queued])
            }
        }
    }

    @Test(arguments: [true, false])
    func `a discarded event is counted once, whatever runs at the same time`(isOffered: Bool) async throws {
        try await withSharedQueue { queue, _ in
            try await withInbox { inbox, _ in
                let (_, relay) = makeStore(inbox, queue)
                for number in 1...20 {
                    let waiting = event(number, for: bot)
                    try await inbox.add(events: [waiting], isOffered: isOffered)
                    if isOffered {
                        try await queue.add(events: [waiting])
                        try await inbox.apply([.markOffered(waiting.key)])
                    }

                    async let first = relay.discard(bot)
                    async let second = relay.discard(bot)
                    await relay.reconcile(unreadable: [])

                    let counts = await [first, second].compactMap(\.self)
                    #expect(try await counts.reduce(queue.discard(bot), +) == 1)
                }
            }
        }
    }
}
