import Alarms
import Basics
package import KeeperCore
import KeeperRegistry
import KeeperStore
import Synchronization
import Threads

/// Keeps this node's `Membership` in sync with the store and the disk, gives the core the roster, and raises alarms.
///
/// Changes are written with a compare-and-set, so only the first node to notice an event adds it to the history.
final class MemberMonitor: Sendable {
    private typealias Job = @Sendable () async -> Void
    /// Changes a membership, and returns the events for the history.
    private typealias Edit = (inout Membership) -> [HistoryEvent]

    private static let period = Duration.milliseconds(250)
    private static let maxAttempts = 5

    private let store: RosterStore
    private let table: ReadTable
    private let inbox: LoopInbox
    private let reporter: Reporter
    private let board: AlarmBoard
    private let processDetails: ProcessDetails
    private let clock: NodeClock

    /// Only jobs change this, one at a time.
    private let membership: Mutex<Membership>
    /// The roster that was last saved on the disk.
    private let saved = Mutex<Roster?>(nil)
    /// The store's copy as it was last read.
    ///
    /// It rarely changes, and holds the backlogs, which take long to decode.
    private let lastRead = Mutex((json: [UInt8](), roster: Roster()))
    private let alarms = Mutex(MemberAlarms())
    /// The roster that the core has.
    private let published = Mutex<Roster?>(nil)
    /// This queue is bounded by the server, which limits the number of concurrent operations.
    private let jobs = AsyncStream<Job>.makeStream()

    init(
        store: RosterStore,
        table: ReadTable,
        inbox: LoopInbox,
        reporter: Reporter,
        board: AlarmBoard,
        processDetails: ProcessDetails,
        clock: NodeClock
    ) {
        self.store = store
        self.table = table
        self.inbox = inbox
        self.reporter = reporter
        self.board = board
        self.processDetails = processDetails
        self.clock = clock
        membership = Mutex(Membership(roster: Self.decode(store.file.read()), storeOffset: clock.wallOffset))
        inbox.post(.event(.rosterChanged(current.roster, storeOffset: clock.wallOffset)))
    }

    /// Runs until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                repeat { await self.synchronize() } while await Task.pause(untilNext: Self.period)
            }
            for await job in jobs.stream {
                await job()
            }
        }
    }

    /// Records this node's state and its observations in the roster.
    func synchronize() async {
        await enqueue { [self] in await commitOrKeep(observe) }
    }

    /// The store's Unix time, or this machine's until the store has responded.
    var storeTime: Instant { clock.now + membership.withLock { $0.storeOffset } }

    var backlogs: [NodeName: Roster.Backlog] { current.roster.memberBacklogs }

    /// See `CallbackHost.updateBacklogs(_:)`.
    func update(_ backlogs: [NodeName: Roster.Backlog]) async -> Bool {
        let isUpdated = await enqueue { [self] in
            var isUpdated = false
            await commitOrKeep { membership in
                isUpdated = membership.roster.update(backlogs)
                return []
            }
            return isUpdated
        }
        return isUpdated == true
    }

    /// See `Operations.removeMember(_:isForced:)`.
    func remove(_ name: NodeName, isForced: Bool) async throws(RemovalRejection) -> ClusterMember {
        await synchronize()
        guard let target = table.node.view[name] else { throw .unknown }
        guard target.state != .up else { throw .running }
        guard target.unqueuedEvents == 0 || isForced else { throw .holdsEvents(count: target.unqueuedEvents) }

        let result = await enqueue { [self] in
            await commit { membership in
                let time = clock.now + membership.storeOffset
                // The roster may still list a lost member as running, in which case it would refuse to remove it.
                if target.state == .lost, membership.roster.contains(target.status) {
                    membership.roster.recordLoss(of: name, lastSeenAt: time)
                }
                _ = membership.roster.remove(name, at: time)
                return []
            }
        }
        guard let result else { throw .storeFailed(.closed) }
        if case .failure(let error) = result { throw .storeFailed(error) }
        guard current.roster.removed.contains(name) else { throw .running }

        await store.deleteHeartbeat(of: name)
        return target
    }

    // MARK: Details

    private var current: Membership { membership.withLock { $0 } }

    /// Runs `work` after all earlier jobs, or returns nil if this task or the monitor is cancelled.
    private func enqueue<Value: Sendable>(_ work: @escaping @Sendable () async -> Value) async -> Value? {
        let (results, continuation) = AsyncStream<Value>.makeStream()
        guard case .enqueued = jobs.continuation.yield({ continuation.yield(await work()) }) else { return nil }
        return await results.first { _ in true }
    }

    private func observe(_ membership: inout Membership) -> [HistoryEvent] {
        var node = table.node
        processDetails.fillIn(&node.me)
        return membership.observe(node, at: clock.now)
    }

    /// Merges the store's copy, applies `change`, and writes the result back if it differs.
    private func commit(_ change: Edit) async -> Result<Void, StoreError> {
        do {
            for _ in 1...Self.maxAttempts {
                let reading = try await store.read()
                let stored = roster(in: reading)
                membership.withLock { membership in
                    membership.roster.merge(stored)
                    membership.storeOffset = reading.time - clock.now
                }

                var next = current
                let events = change(&next)
                // A node with the wrong secret must not replace the cluster's copy.
                let mayWrite = !reading.isForeign || table.node.knowsMembers(at: clock.now)
                if next.roster != stored, mayWrite {
                    guard try await store.replace(reading, with: JSON.encode(next.roster)) else { continue }
                }
                if next.roster.contains(table.node.me) {
                    next.hasRegistered = true
                }
                await adopt(next, recording: events)
                return .success(())
            }
            return .failure(.timedOut)
        } catch {
            return .failure(error)
        }
    }

    /// Like `commit`, but makes the change on this node alone if the store fails.
    private func commitOrKeep(_ change: Edit) async {
        guard case .failure = await commit(change) else { return }
        var next = current
        let events = change(&next)
        await adopt(next, recording: events)
    }

    private func adopt(_ next: Membership, recording events: [HistoryEvent]) async {
        membership.withLock { $0 = next }
        if next.roster != published.withLock({ $0 }) {
            published.withLock { $0 = next.roster }
            await inbox.send(.rosterChanged(next.roster, storeOffset: next.storeOffset))
        }
        alarms.withLock { $0.post(for: table.node, at: clock.now, to: board) }
        for event in events {
            reporter.logAndRecord(HistoryEntry(event), at: clock.now + next.storeOffset)
        }
        await save(next.roster)
    }

    private func save(_ roster: Roster) async {
        guard roster != saved.withLock({ $0 }) else { return }
        if await store.file.write(JSON.encode(roster)) {
            saved.withLock { $0 = roster }
        }
    }

    private func roster(in reading: RosterStore.Reading) -> Roster {
        lastRead.withLock { last in
            if last.json != reading.contents {
                last = (reading.contents, Self.decode(reading.contents))
            }
            return last.roster
        }
    }

    private static func decode(_ json: [UInt8]) -> Roster {
        (try? JSON.decode(Roster.self, from: json)) ?? Roster()
    }
}

/// Why a member was not removed.
package enum RemovalRejection: Error, Equatable {
    case unknown
    case running
    /// It has the only copy of these events, and the removal was not forced.
    case holdsEvents(count: Int)
    /// After a timeout, the member may still have been removed.
    case storeFailed(StoreError)
}
