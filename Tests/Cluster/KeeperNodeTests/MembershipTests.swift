import Alarms
import Testing

@testable import KeeperCore
@testable import KeeperNode

struct MembershipTests {
    private let a = NodeStatus(name: NodeName("a"), incarnation: 1, address: "")
    private let b = NodeStatus(name: NodeName("b"), incarnation: 2, address: "")

    @Test func `a removal survives an outdated copy, but not a new start`() {
        var outdated = Roster()
        outdated.register(b, as: .stopped, at: .seconds(1))
        var roster = outdated
        _ = roster.remove(b.name, at: .seconds(2))

        roster.merge(outdated)
        #expect(roster.removed == [b.name])

        outdated.register(b, as: .running, at: .seconds(3))
        roster.merge(outdated)
        #expect(roster.removed == [])
    }

    /// A roster in which b has stopped with three events.
    private func rosterWithBacklog(details: String = "[]") -> Roster {
        var roster = Roster()
        roster.register(b, as: .stopped, at: .seconds(1))
        _ = roster.update([b.name: Roster.Backlog(unqueuedEvents: 3, details: details)])
        return roster
    }

    @Test func `a backlog survives a copy that has a later run but no backlog`() {
        var later = Roster()
        later.register(b, as: .stopped, at: .seconds(1))
        later.register(b, as: .running, at: .seconds(2))
        var roster = rosterWithBacklog()

        roster.merge(later)

        #expect(roster.unqueuedEvents(of: b.name) == 3)
    }

    @Test func `a backlog that was read before another change is not stored`() {
        var roster = rosterWithBacklog()

        let isStored = roster.update([b.name: Roster.Backlog(unqueuedEvents: 9)])

        #expect(!isStored)
        #expect(roster.unqueuedEvents(of: b.name) == 3)
    }

    @Test func `a removed member's backlog does not return with an outdated copy`() {
        var roster = rosterWithBacklog()
        _ = roster.remove(b.name, at: .seconds(2))
        roster.register(b, as: .running, at: .seconds(3))

        roster.merge(rosterWithBacklog())

        #expect(roster.unqueuedEvents(of: b.name) == 0)
    }

    @Test func `a backlog whose details do not fit keeps its count`() {
        let roster = rosterWithBacklog(details: String(repeating: "x", count: Roster.maxDetailBytes + 1))

        #expect(roster.memberBacklogs[b.name] == Roster.Backlog(revision: 1, unqueuedEvents: 3))
    }

    @Test func `a full roster forgets its oldest entries`() {
        var roster = Roster()
        for number in 0...Roster.maxEntries {
            let member = NodeStatus(name: NodeName("\(number)"), incarnation: 1, address: "")
            roster.register(member, as: .stopped, at: Instant(.seconds(number)))
        }

        #expect(roster.entries.count == Roster.maxEntries)
        #expect(roster.entries[NodeName("0")] == nil)
    }

    @Test(arguments: [(ClusterMember.State.up, false), (.stopped, false), (.lost, true), (.unknown, true)])
    func `a silent node is recorded as lost only if the view keeps saying so`(state: ClusterMember.State, isLost: Bool)
    {
        var membership = Membership(roster: Roster(), storeOffset: .zero)
        membership.roster.register(b, as: .running, at: .origin)
        var node = NodeState(me: a)
        node.isStoreReachable = true
        node.confirmedAt = .origin
        node.heartbeats = [SeenMember(b, silence: .seconds(3600))]
        node.view = ClusterView(of: a.name, members: [ClusterMember(b, state: state)])

        #expect(membership.observe(node, at: .seconds(10)) == [])
        #expect(membership.observe(node, at: .seconds(13)) == (isLost ? [.nodeLost(b.name)] : []))
    }

    @Test(arguments: [true, false])
    func `a process with our name at another address has crashed only if it stays silent`(isSilent: Bool) {
        var membership = Membership(roster: Roster(), storeOffset: .zero)
        membership.roster.register(
            NodeStatus(name: a.name, incarnation: 9, address: "other"),
            as: .running,
            at: .origin
        )
        var node = NodeState(me: a)
        node.confirmedAt = .seconds(1)
        #expect(membership.observe(node, at: .seconds(1)) == [])

        node.confirmedAt = .seconds(3)
        node.duplicateName = isSilent ? nil : .init(address: "other", until: .seconds(8))
        #expect(membership.observe(node, at: .seconds(3)) == (isSilent ? [.nodeCrashed(a.name)] : []))
    }

    @Test func `a power cut that restarts every node counts as one crash`() {
        let members = [("a", 5), ("b", 20), ("c", 95)].map { name, seconds in
            var member = ClusterMember(NodeStatus(name: NodeName(name), incarnation: 1, address: ""), state: .up)
            member.crashAges = [.seconds(seconds)]
            return member
        }

        #expect(MemberAlarms.crashAlarms(members).isEmpty)
    }

    @Test(arguments: [([1, 2], false), ([1, 2, 3000], true), ([601, 602, 603], false)])
    func `three crashes in an hour raise an alarm for ten minutes`(secondsAgo: [Int], isAlarm: Bool) {
        let members = secondsAgo.map { seconds in
            var member = ClusterMember(a, state: .up)
            member.crashAges = [.seconds(seconds)]
            return member
        }

        #expect(MemberAlarms.crashAlarms(members).map(\.kind) == (isAlarm ? ["node-crashing"] : []))
    }
}
