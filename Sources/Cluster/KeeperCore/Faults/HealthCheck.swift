/// Turns the results of a repeated check into a fault, and finds the peers that demonstrably do not share it.
///
/// It is not enough that a peer reports no fault. When Redis or WeChat goes down for all nodes, each would notice its
/// own fault first, and all would leave the load balancer. So a peer must keep passing the check for
/// `Schedule.evidencePeriod` while this node keeps failing it.
struct HealthCheck {
    private enum Evidence {
        case passing(since: Instant)
        /// This lasts until the peer has the fault itself, so that one lost packet does not make us ready.
        case proven
    }

    let fault: NodeFault
    private(set) var hasFault = false
    /// Whether the last check failed.
    private(set) var isFailing = false

    private let minCount: Int
    private let minDuration: Duration
    /// The number of equal results in a row, and the time of the first.
    private var streakCount = 0
    private var streakStart = Instant.origin
    private var lastSuccess: Instant?
    private var lastFailure = Instant.origin
    private var evidence: [Incarnation: Evidence] = [:]

    /// Creates a check whose fault is set, and cleared, by `count` equal results in a row that span `duration`.
    init(_ fault: NodeFault, count: Int = 1, duration: Duration = .zero) {
        self.fault = fault
        minCount = count
        minDuration = duration
    }

    /// Whether the last check succeeded, recently enough to serve as evidence for other nodes.
    func isPassing(at now: Instant) -> Bool {
        guard let lastSuccess, !isFailing else { return false }
        return now - lastSuccess < Schedule.evidencePeriod
    }

    /// Whether the check should be repeated, either for our own sake or because a peer needs evidence.
    func isWanted(in view: ClusterView) -> Bool {
        hasFault || isFailing || view.peers.contains { $0.status.failingChecks.contains(fault) }
    }

    /// Whether the peer has proved that it does not share our failure.
    func isPassed(by peer: NodeStatus) -> Bool {
        guard case .proven = evidence[peer.incarnation] else { return false }
        return true
    }

    mutating func record(isSuccess: Bool, at now: Instant) {
        let wasFailing = isFailing
        isFailing = !isSuccess
        if isFailing != wasFailing {
            streakCount = 0
            streakStart = now
        }
        streakCount += 1
        if streakCount >= minCount, now - streakStart >= minDuration {
            hasFault = isFailing
        }

        if isSuccess {
            lastSuccess = now
        } else {
            lastFailure = now
        }
    }

    /// Updates the evidence, and keeps a proof even while its peer does not respond.
    mutating func compare(with members: [ClusterMember], at now: Instant) {
        let previous = evidence
        evidence = [:]
        guard hasFault || isFailing else { return }

        for peer in members where !peer.status.faults.contains(fault) {
            let incarnation = peer.status.incarnation
            evidence[incarnation] = advance(previous[incarnation] ?? .passing(since: now), for: peer, at: now)
        }
    }

    private func advance(_ known: Evidence, for peer: ClusterMember, at now: Instant) -> Evidence? {
        guard case .passing(let since) = known else { return .proven }
        guard peer.status.passingChecks.contains(fault) else { return nil }

        let end = since + Schedule.evidencePeriod
        let reportedAt = now - peer.silence
        let hasKeptPassing = reportedAt >= end
        return hasKeptPassing && lastFailure >= end ? .proven : known
    }
}
