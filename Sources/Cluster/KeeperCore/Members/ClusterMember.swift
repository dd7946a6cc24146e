/// A node that belongs to the cluster, whether or not it is running.
package struct ClusterMember: Equatable, Sendable {
    package enum State: String, Codable, Sendable {
        /// It sends heartbeats, or responds to this node.
        case up
        /// It shut down gracefully, or is doing so.
        case stopped
        /// It has crashed, is hung, or is cut off from both Redis and this node.
        case lost
        /// It does not respond, and Redis cannot say whether it is running.
        case unknown
    }

    /// How long a crash is counted.
    static let crashWindow = Duration.seconds(3600)

    /// For an absent node, only the name, the incarnation, the address and the version may be known.
    package var status: NodeStatus
    package var state: State
    /// Whether the store has a recent heartbeat from it, which is always false during a store outage.
    package var hasHeartbeat = false
    /// Whether it responded to this node's last status request.
    package var isResponding = false
    /// Why this node's requests to it keep failing, although it sends heartbeats.
    package var requestError: PeerFailure?
    /// Whether an `unknown` node was running when the store last knew.
    var mayBeRunning = false
    /// Whether a lost node is known to have crashed.
    package var hasCrashed = false
    /// The time since it was last seen.
    package var silence = Duration.zero
    /// The time since each of its crashes in the last hour.
    package var crashAges: [Duration] = []
    /// The number of callback events that exist only on an absent node's disk.
    package var unqueuedEvents = 0

    package init(_ status: NodeStatus, state: State) {
        self.status = status
        self.state = state
    }

    package var name: NodeName { status.name }
}
