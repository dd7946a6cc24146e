package import KeeperConfiguration
package import KeeperCore

/// What the node does for the callback events on its own disk and on the other members'.
package protocol CallbackHost: Sendable {
    /// What the roster remembers of each member's callback events.
    var backlogs: [NodeName: Roster.Backlog] { get }

    /// Saves edited `backlogs` in the roster, or returns false if one of them has changed since it was read.
    func updateBacklogs(_ edited: [NodeName: Roster.Backlog]) async -> Bool

    /// Asks another node to delete a subscriber's events from its disk.
    ///
    /// - Returns: How many of them were not in Redis, or nil if the node has not confirmed it within eight seconds.
    func askToDiscardEvents(of subscriber: Subscriber.ID, at peer: NodeStatus) async -> Int?

    /// Sets or clears the `disk` fault after a test write.
    ///
    /// Call this once a second after a failed write, and for as long as `NodeState.wantsDiskCheck` is true.
    func recordDiskCheck(isWritable: Bool)
}

struct LiveCallbackHost: CallbackHost {
    let members: MemberMonitor
    let peers: PeerClient
    let inbox: LoopInbox

    var backlogs: [NodeName: Roster.Backlog] { members.backlogs }

    func updateBacklogs(_ edited: [NodeName: Roster.Backlog]) async -> Bool {
        await members.update(edited)
    }

    func askToDiscardEvents(of subscriber: Subscriber.ID, at peer: NodeStatus) async -> Int? {
        await peers.discardEvents(of: subscriber, at: peer)
    }

    func recordDiskCheck(isWritable: Bool) {
        inbox.post(.event(.diskChecked(isWritable: isWritable)))
    }
}
