/// Whether a node's secret has proved to be the cluster's.
///
/// A node with the wrong secret cannot read the tokens, so it would replace all of them if it became the leader.
enum Admission: Equatable {
    /// There is no evidence either way, as in a new cluster.
    case undecided
    /// The node has decrypted the lease or a token. Nothing that is written to the store later can reverse this.
    case admitted
    /// The node has decrypted neither, and has seen running nodes that use another secret. It must not take the lease,
    /// even while those nodes restart.
    case excluded
    /// Those nodes have stopped. If they stay away until this time, their secret has been replaced.
    case waiting(until: Instant)

    /// How long the nodes with another secret may take to restart.
    private static let restartTime = Duration.seconds(120)

    var mayLead: Bool { self == .undecided || self == .admitted }

    mutating func observe(_ reply: StoreReply, at now: Instant) {
        guard self != .admitted else { return }

        let hasReadableToken = reply.records.contains { $0?.credential != nil }
        if reply.holder != nil || hasReadableToken {
            self = .admitted
        } else if reply.hasForeignMembers {
            self = .excluded
        } else if reply.leaseBeat == .missing {
            // The store has been emptied, so the cluster with the other secret is gone.
            self = .undecided
        } else if self == .excluded {
            self = .waiting(until: now + Self.restartTime)
        } else if case .waiting(let end) = self, now >= end {
            self = .undecided
        }
    }
}
