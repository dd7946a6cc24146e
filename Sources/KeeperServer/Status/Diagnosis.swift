import KeeperCore
import KeeperMessages

/// Works out what the status page says is wrong.
///
/// Alarms are divided among the nodes, so that the chat gets each of them once. The page has to show them all,
/// whichever node answers, but leaves out what merely follows from something else.
struct Diagnosis {
    /// Something that is wrong, with all the apps that it affects.
    struct Finding {
        let message: Message
        var apps: [CredentialID] = []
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

        let alarms = withoutConsequences(alarmsOfAllNodes())
        findings += grouped(alarms)

        let uncertain = status.credentials.filter { $0.state == .uncertain }
        if !uncertain.isEmpty {
            findings.append(Finding(message: .inDoubt, apps: uncertain.map(\.id)))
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

    private func withoutConsequences(_ alarms: [Alarm]) -> [Alarm] {
        let idsWithoutToken = Set(alarms.filter { $0.kind == .noToken }.map(\.credentialID))
        return alarms.filter { alarm in
            switch alarm.kind {
            case .notReady: false
            // "No token" already says why the call failed.
            case .failing, .stopped: !idsWithoutToken.contains(alarm.credentialID)
            default: true
            }
        }
    }

    /// Makes one finding of the apps that have the same alarm, since ten thousand may have it at once.
    private func grouped(_ alarms: [Alarm]) -> [Finding] {
        // A finding is worded after its first alarm, which should be the one with the least time left.
        let mostUrgentFirst = alarms.sorted { $0.timeLeftOrZero < $1.timeLeftOrZero }

        var groups: [[Alarm]] = []
        for alarm in mostUrgentFirst {
            if let index = groups.firstIndex(where: { $0[0].canStand(for: alarm) }) {
                groups[index].append(alarm)
            } else {
                groups.append([alarm])
            }
        }
        return groups.map { group in
            let representative = group[0].generalized(forManyApps: group.count > 1)
            return Finding(message: representative.message, apps: group.compactMap(\.credentialID))
        }
    }
}

extension Alarm {
    fileprivate var timeLeftOrZero: Duration { timeLeft ?? .zero }

    /// Whether the alarm says why something fails.
    fileprivate var namesItsCause: Bool {
        switch self {
        case .noToken(_, .some), .stopped, .failing, .storeUnreachable(.some), .reloadFailed: true
        default: false
        }
    }

    /// Whether both alarms are about apps, and the words of this one are true of the other too.
    fileprivate func canStand(for other: Alarm) -> Bool {
        guard let credentialID, credentialID.noun == other.credentialID?.noun else { return false }
        guard failure?.signature == other.failure?.signature else { return false }

        switch (self, other) {
        case (.stopped, .failing), (.failing, .stopped):
            return true
        case (.addressRefused(_, let ours), .addressRefused(_, let theirs)):
            return ours.weChatError?.node == theirs.weChatError?.node
        default:
            return kind == other.kind
        }
    }

    /// The alarm without the details that belong to one call, or to one app of many.
    fileprivate func generalized(forManyApps: Bool) -> Alarm {
        guard let failure = failure?.generalized(forManyApps: forManyApps) else { return self }
        return switch self {
        case .noToken(let id, _): .noToken(id, failure)
        case .stopped(let id, _): .stopped(id, failure)
        case .failing(let id, _): .failing(id, failure)
        case .addressRefused(let id, _): .addressRefused(id, failure)
        default: self
        }
    }
}

extension FetchFailure {
    fileprivate func generalized(forManyApps: Bool) -> FetchFailure {
        switch reason {
        case .refused(var error):
            error.requestID = nil
            if forManyApps {
                error.app = nil
            }
            return FetchFailure(refusedWith: error)
        case .unreachable:
            // The detail is libcurl's English, which would fill the headline. The history still has it.
            return FetchFailure(.unreachable(detail: nil), contact: contact)
        default:
            return self
        }
    }
}
