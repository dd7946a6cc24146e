package import Alarms
import Basics
package import KeeperCore
package import Localization

/// One problem on the console, with all the tokens and tickets that it affects.
///
/// This is sent in `Member.problems`, so its encoding must stay compatible across versions. See "Change what is stored"
/// in `docs/CONTRIBUTING.md`.
package struct ClusterProblem: Hashable, Codable, Sendable {
    package private(set) var message: Message
    package var credentialIDs: [CredentialID] = []
    /// See `Alarm.Subject.name`.
    package var subject: String?
}

/// All problems that a node knows about at one moment.
///
/// Each alarm is sent by one node, so that the webhook receives it once. The console shows all alarms no matter which
/// node serves it, but omits those that are only a consequence of another.
package struct Diagnosis: Sendable {
    /// The readiness failures that are not already covered by a store or app alarm.
    private static let nodeLevelReasons: Set<NodeHealth.ReasonNotReady> = [
        .draining, .stuck, .awaitingChanges, .outOfSync,
    ]

    package let snapshot: Snapshot
    package let now: Instant
    private let addressRejections: [ClusterAlarm]
    private let posted: AlarmBoard.Alarms

    /// Combines the core's alarms in `snapshot` with those from the rest of the node.
    package init(
        _ snapshot: Snapshot,
        at now: Instant,
        addressRejections: [ClusterAlarm] = [],
        posted: AlarmBoard.Alarms = AlarmBoard.Alarms()
    ) {
        self.snapshot = snapshot
        self.now = now
        self.addressRejections = addressRejections
        self.posted = posted
    }

    // MARK: The webhook

    /// The alarms that this node has to send, most serious first.
    package var alarms: [Alarm] {
        guard !snapshot.node.isDraining else { return [] }
        let shared = reportsOnApps ? posted.shared : []
        let alarms = (snapshot.alarms(at: now) + addressRejections).described + posted.own + shared
        return alarms.filter { !$0.isConsoleOnly }.sortedBySeverity
    }

    /// The alarms that another node has to send.
    var unownedAlarms: [Alarm] {
        let shared = reportsOnApps ? [] : posted.shared.filter { !$0.isConsoleOnly }
        return snapshot.unownedAlarms(at: now).described + shared
    }

    private var reportsOnApps: Bool { snapshot.node.reportsOnApps(at: now) }

    // MARK: The console

    /// Everything that is wrong in the cluster, most serious first.
    ///
    /// - Parameter status: The status of `snapshot` at `now`.
    package func problems(in status: NodeStatus) -> [ClusterProblem] {
        let reasons = status.health.reasonsNotReady.filter(Self.nodeLevelReasons.contains)
        var problems = reasons.map { ClusterProblem(message: $0.message) }

        let coreAlarms = allCoreAlarms(status)
        problems += AlarmGroup.groups(of: coreAlarms.leastTimeLeftFirst).map(ClusterProblem.init)
        problems += allPostedProblems

        let uncertain = status.credentials.filter { $0.condition == .inDoubt }
        if !uncertain.isEmpty {
            problems.append(ClusterProblem(message: .inDoubt, credentialIDs: uncertain.map(\.id)))
        }

        return problems.sorted { $0.message.severity > $1.message.severity }
    }

    private func allCoreAlarms(_ status: NodeStatus) -> [ClusterAlarm] {
        var alarms = addressRejections + status.alarms + snapshot.unownedAlarms(at: now)

        // A node raises an alarm only if it differs from the leader, but its console compares it with every other node.
        alarms.removeAll { [.notReady, .nodesDiffer].contains($0.kind) }
        let differingPeers = snapshot.node.differingPeers
        if !differingPeers.isEmpty {
            alarms.append(.nodesDiffer(node: snapshot.node.me.name, peers: differingPeers))
        }

        // The alarm about a missing token already says why the call failed.
        let idsWithoutToken = Set(alarms.filter { $0.kind == .noToken }.map(\.credentialID))
        alarms.removeAll { [.failing, .checkFailing].contains($0.topic) && idsWithoutToken.contains($0.credentialID) }
        return alarms
    }

    /// The problems posted by all nodes, without duplicates.
    ///
    /// Ignores the advice, because a relayed alarm may quote an older error than the peer's own.
    private var allPostedProblems: [ClusterProblem] {
        let local = (posted.own + posted.shared).map(ClusterProblem.init)
        let remote = snapshot.node.view.peers.flatMap(\.member.decodedProblems)
        return (local + remote).grouped(by: \.withoutAdvice).map { $0[0] }
    }
}

extension Member {
    /// The entries of `problems`, except those that fail to decode, which may come from a newer version.
    var decodedProblems: [ClusterProblem] {
        problems.compactMap { try? JSON.decode(ClusterProblem.self, from: Array($0.utf8)) }
    }
}

extension ClusterProblem {
    init(_ alarm: Alarm) {
        self.init(message: alarm.message, credentialIDs: [alarm.credentialID].compactMap(\.self))
        subject = alarm.subject.name
    }

    init(_ group: AlarmGroup) {
        self.init(message: group.representative.withoutCallDetails.message, credentialIDs: group.credentialIDs)
    }

    fileprivate var withoutAdvice: ClusterProblem {
        var problem = self
        problem.message.advice = nil
        return problem
    }
}

extension ClusterAlarm {
    /// The alarm without libcurl's error text, which would clutter the summary.
    ///
    /// The history has it.
    fileprivate var withoutCallDetails: ClusterAlarm {
        if case .unreachable = failure?.reason {
            return replacingReason(with: .unreachable(detail: nil))
        }
        return self
    }
}
