package import KeeperCore

/// A node that belongs to the cluster, whether or not it is running.
package struct MemberStatus: Equatable, Sendable {
    package enum State: String, Codable, Sendable {
        case up
        /// It shut down gracefully.
        case stopped
        /// It has crashed, is hung or cannot reach Redis.
        case lost
    }

    /// How long a crash is counted.
    static let crashWindow = Duration.seconds(3600)

    /// For an absent node, only the name, the incarnation, the address and the version may be known.
    package var member: Member
    package var state: State
    /// Whether a lost node is known to have crashed.
    package var hasCrashed = false
    /// The time since it was last seen, on the store's clock.
    package var silence = Duration.zero
    /// How long this process has seen it absent.
    ///
    /// Alarms use this rather than `silence`, which grows when the store's clock jumps.
    package var absence = Duration.zero
    /// The time since each of its crashes in the last hour.
    package var crashAges: [Duration] = []
    /// The number of callback events that exist only on an absent node's disk.
    package var unqueuedEvents = 0

    package init(_ member: Member, state: State) {
        self.member = member
        self.state = state
    }

    package var name: NodeName { member.name }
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
