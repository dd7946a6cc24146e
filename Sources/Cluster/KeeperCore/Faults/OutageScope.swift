/// Tells whether the store fails for this node alone, so that its alarms do not report an outage.
///
/// This affects only alarms and error messages. They cannot use `HealthCheck.isPassed`, which resets whenever a
/// flapping link recovers, and stays true after the peer stops responding.
struct OutageScope {
    /// Failures that are closer together than this are one problem.
    private static let maxGap = Duration.seconds(15)
    /// Replaces `maxGap` while no peer fails, and equals `Agenda.debounceInterval`.
    ///
    /// Each new problem looks like an outage for a few seconds, and the agenda would add those up to a critical alarm.
    private static let maxLocalGap = Duration.seconds(60)

    /// Whether this node's last tick failed while a peer still reaches the store and sees a leader.
    private(set) var isLocal = false

    private var firstFailure = Instant.origin
    /// A failure at or after this time begins a new problem.
    private var problemEnd = Instant.origin
    /// When each peer was last seen failing, if that was within `maxGap`.
    ///
    /// During an intermittent outage, a peer's latest status may look healthy.
    private var peerFailures: [NodeName: Instant] = [:]

    mutating func update(isFailing: Bool, peers: [ClusterMember], at now: Instant) {
        peerFailures = peerFailures.filter { now - $0.value < Self.maxGap }
        for peer in peers where peer.status.failingChecks.contains(.redis) {
            peerFailures[peer.name] = now
        }

        if isFailing {
            if now >= problemEnd {
                firstFailure = now
            }
            problemEnd = now + (peerFailures.isEmpty ? Self.maxLocalGap : Self.maxGap)
        }
        isLocal = isFailing && peers.contains { isUnaffected($0, at: now) }
    }

    private func isUnaffected(_ peer: ClusterMember, at now: Instant) -> Bool {
        // When an outage begins, every peer's status still says that it has the store.
        let hasHadTimeToNotice = now - peer.silence >= firstFailure + Schedule.evidencePeriod
        let isWorking = peer.status.hasStore && peer.status.leader != nil
        return hasHadTimeToNotice && isWorking && peerFailures[peer.name] == nil
    }
}
