import KeeperCore
import KeeperMessages

/// Works out what the status page says is wrong.
///
/// Alarms are divided among the nodes, so that the chat gets each of them once. The page has to show them all,
/// whichever node answers, but leaves out what merely follows from something else.
struct Diagnosis {
    /// Something that is wrong, with all the tokens and tickets that it affects.
    struct Finding {
        let message: Message
        var credentialIDs: [CredentialID] = []
    }

    /// The other reasons not to be ready show as alarms about the store or the apps.
    private static let reasonsOfTheNodeItself: Set<NodeHealth.ReasonNotReady> = [.draining, .stuck, .outOfStep]

    let snapshot: Snapshot
    let status: NodeStatus
    let now: Instant

    /// Everything that is wrong, the gravest first.
    func findings() -> [Finding] {
        let reasons = status.health.reasonsNotReady.filter(Self.reasonsOfTheNodeItself.contains)
        var findings = reasons.map { Finding(message: $0.message) }

        let alarms = alarmsOfAllNodes().filter { $0.kind != .notReady }.withoutRepeatedCauses
        findings += groupedFindings(about: alarms)

        let uncertain = status.credentials.filter { $0.state == .uncertain }
        if !uncertain.isEmpty {
            findings.append(Finding(message: .inDoubt, credentialIDs: uncertain.map(\.id)))
        }

        // That a node cannot reach WeChat is worth saying only if no alarm gives a more exact cause.
        if !alarms.contains(where: \.namesItsCause) {
            let unfit = status.members.filter { !$0.isMissing && !$0.member.reachesWeChat }
            findings += unfit.map { Finding(message: .nodeUnfit($0.member.name)) }
        }
        return findings.sorted { $0.message.severity > $1.message.severity }
    }

    private func alarmsOfAllNodes() -> [Alarm] {
        var alarms = status.alarms + snapshot.node.peers.flatMap(\.shellAlarms)
        if !snapshot.node.reportsOnApps(at: now) {
            alarms += snapshot.clusterAlarms(at: now)
        }

        // A node raises an alarm only if it differs from the leader, but its page compares it with every other node.
        alarms.removeAll { $0.kind == .appsDiffer || $0.kind == .clientsDiffer }
        return alarms + snapshot.node.comparison.alarms
    }

    private func groupedFindings(about alarms: [Alarm]) -> [Finding] {
        // A finding is worded after its first alarm, which should be the one with the least time left.
        let mostUrgentFirst = alarms.sorted { $0.timeLeftOrZero < $1.timeLeftOrZero }
        return AlarmGroup.groups(of: mostUrgentFirst).map { group in
            Finding(message: group.representative.withoutDetailsOfTheCall.message, credentialIDs: group.credentialIDs)
        }
    }
}

extension Alarm {
    fileprivate var timeLeftOrZero: Duration { timeLeft ?? .zero }

    /// The alarm without WeChat's rid and libcurl's English, which would fill the headline; the history has both.
    fileprivate var withoutDetailsOfTheCall: Alarm {
        if var error = failure?.weChatError {
            error.requestID = nil
            return replacingFailure(with: FetchFailure(refusedWith: error))
        }
        if case .unreachable = failure?.reason {
            return replacingFailure(with: FetchFailure(.unreachable(detail: nil)))
        }
        return self
    }
}
