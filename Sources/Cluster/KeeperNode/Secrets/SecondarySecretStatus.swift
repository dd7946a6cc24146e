import Basics
import FoundationEssentials
package import KeeperCore

/// What still needs a node's `cluster.secondary-secret`, anywhere in the cluster.
package struct SecondarySecretStatus: Equatable, Sendable {
    package enum Need: Equatable, Sendable {
        /// The store is unavailable, so the state of the other nodes and of the data is unknown.
        case unknown
        /// These nodes have it as their `cluster.secret`.
        case writers([NodeName])
        /// These members are not running, and their disks may need it.
        case absentMembers([NodeName])
        /// These nodes have not finished re-encrypting and checking the stored data.
        case data([NodeName])
        /// Passes may be signed with it, and the last of them expires after this time.
        case passes(Duration)
    }

    /// The node whose secondary secret this is about.
    ///
    /// During the swap, nodes have different ones.
    package let node: NodeName
    /// Empty if the secret can be removed.
    package private(set) var needs: [Need] = []
    /// The running nodes that do not have the secret, so it must not become the primary yet.
    package let lacking: [NodeName]

    /// Describes the secondary secret of the first member that has one, or returns nil if none has.
    init?(running: [NodeStatus], absent: [NodeName], isUpToDate: Bool, unixSeconds now: Int) {
        guard let owner = running.first(where: { $0.secrets?.secondary != nil }) else { return nil }
        guard let secret = owner.secrets?.secondary else { return nil }
        node = owner.name
        lacking = running.filter { $0.secrets?.accepts(secret) != true }.map(\.name).sorted()

        if !isUpToDate {
            needs.append(.unknown)
        }
        let writers = running.filter { $0.secrets?.primary == secret }
        if !writers.isEmpty {
            needs.append(.writers(writers.map(\.name).sorted()))
        }
        if !absent.isEmpty {
            needs.append(.absentMembers(absent))
        }

        let readers = running.filter { $0.secrets?.secondary == secret }
        let unfinished = readers.filter { $0.secrets?.hasReencrypted == false }
        if !unfinished.isEmpty {
            needs.append(.data(unfinished.map(\.name).sorted()))
        }
        if let expiry = running.compactMap({ $0.secrets?.passExpiries[secret] }).max(), now < expiry {
            // The expiry comes from a file on any node. `Date` clamps it, so that showing the time cannot overflow.
            let timeLeft: Duration = Date(unixSeconds: expiry) - Date(unixSeconds: now)
            needs.append(.passes(timeLeft))
        }
    }
}

extension NodeView {
    /// The progress of rotating `cluster.secret`, or nil if no running node has a secondary secret.
    package var secondarySecretStatus: SecondarySecretStatus? {
        let state = state
        return SecondarySecretStatus(
            running: [me] + state.view.peers.map(\.status),
            absent: state.view.members.filter { $0.state != .up }.map(\.name),
            isUpToDate: state.knowsMembers(at: now),
            unixSeconds: Date.now.unixSeconds
        )
    }
}
