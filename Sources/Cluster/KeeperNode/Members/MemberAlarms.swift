import Alarms
import Basics
import KeeperCore
import Localization

/// Derives alarms from the view: members that are absent, keep crashing or are cut off, and this node's broken links.
///
/// The `disk` fault has its alarm in `Callbacks`, and the `redis` fault in the core.
struct MemberAlarms {
    /// With the webhook's usual delay this makes five minutes, enough to upgrade a node or to reboot its machine.
    private static let allowedAbsence = Duration.seconds(240)
    private static let maxAbsenceAlarms = 10

    private static let crashesForAlarm = 3
    /// The alarm about crashes ends this long after the last one.
    private static let recoveryTime = Duration.seconds(600)
    /// Different nodes that crash within this time have one cause, such as a power cut, and count once.
    private static let commonCauseTime = Duration.seconds(300)

    /// Timed by this process, because `ClusterMember.silence` grows when the store's clock jumps.
    private var absentSince: [Incarnation: Instant] = [:]

    mutating func post(for node: NodeState, at now: Instant, to board: AlarmBoard) {
        let shared = Self.crashAlarms(node.view.members) + absenceAlarms(node, at: now)
        board.set(Self.linkAlarms(node), shared: shared, from: "members")
    }

    /// Counts the crashes of all nodes together, because a fault in the leader's work moves with the lease.
    static func crashAlarms(_ members: [ClusterMember]) -> [Alarm] {
        let crashes = members.flatMap { member in member.crashAges.map { (age: $0, node: member.name) } }
        var events: [(age: Duration, nodes: Set<NodeName>)] = []
        for (age, node) in crashes.sorted(by: { $0.age < $1.age }) {
            if let last = events.last, age - last.age < commonCauseTime, !last.nodes.contains(node) {
                events[events.count - 1].nodes.insert(node)
            } else {
                events.append((age, [node]))
            }
        }
        guard events.count >= crashesForAlarm, !events[0].age.isAbove(recoveryTime) else { return [] }

        let nodes = members.filter { !$0.crashAges.isEmpty }.map(\.name)
        // It is urgent because the nodes may never survive the usual delay.
        return [Alarm(.nodesCrashing(nodes, count: crashes.count), isUrgent: true)]
    }

    /// The alarms about members that are not up, or are up but absent from the store.
    mutating func absenceAlarms(_ node: NodeState, at now: Instant) -> [Alarm] {
        let members = node.view.members
        let running = members.filter { $0.state == .up }
        // After an outage, all nodes keep the fault for a few seconds.
        let isOutage = node.isStoreUnavailable || running.allSatisfy { $0.status.faults.contains(.redis) }
        let previous = absentSince
        absentSince = [:]

        var alarms: [Alarm] = []
        for member in members.sorted(by: { $0.silence > $1.silence }) {
            var alarm: Alarm
            if member.state != .up {
                alarm = Alarm(.nodeMissing(member, upCount: running.count, of: members.count))
            } else if !isOutage, !member.hasHeartbeat || member.status.faults.contains(.redis) {
                // The node's own alarm has the same subject, and takes precedence because it has the cause.
                alarm = Alarm(.nodeLacksRedis(member.name)).about(member.name)
            } else {
                continue
            }

            let since = previous[member.status.incarnation] ?? now
            absentSince[member.status.incarnation] = since
            alarm.subject.name = member.name.rawValue
            alarm.isConsoleOnly = now - since < Self.allowedAbsence
            alarms.append(alarm)
        }
        return Array(alarms.prefix(Self.maxAbsenceAlarms))
    }

    private static func linkAlarms(_ node: NodeState) -> [Alarm] {
        let me = node.me
        var alarms: [Alarm] = []
        if me.faults.contains(.wechat) {
            alarms.append(Alarm(.nodeCannotReachWeChat(me.name, failure: node.weChatFailure), name: me.name.rawValue))
        }
        if me.faults.contains(.address) {
            alarms.append(Alarm(.nodeNotAllowed(me.name, at: node.rejectedAddress, apps: me.rejectedApps)))
        }
        for peer in node.view.peers {
            guard let error = peer.requestError else { continue }
            let message = Message.peerUnreachable(peer.status, from: me.name, because: error)
            alarms.append(Alarm(message, name: peer.name.rawValue))
        }
        return alarms
    }
}
