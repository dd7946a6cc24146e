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
    /// The crash counts at which the alarm is sent at once, because the leader may never survive the usual delay.
    ///
    /// A new process does not know what has been sent, so doing this for every count would flood the webhook.
    private static let urgentCrashCounts: Set = [3, 4, 8, 16]

    /// Timed by this process, because `MemberStatus.silence` grows when the store's clock jumps.
    private var absentSince: [Incarnation: Instant] = [:]
    /// The absent members whose alarm has gone beyond the console.
    ///
    /// Taking it back would send a false all-clear.
    private var reported: Set<Incarnation> = []
    /// The peers whose alarm about WeChat is being relayed.
    private var relayed: Set<Incarnation> = []

    mutating func alarms(for node: NodeState, at now: Instant) -> AlarmBoard.Alarms {
        let shared = Self.crashAlarms(node.view.members) + absenceAlarms(node, at: now) + relayedAlarms(node.view)
        return AlarmBoard.Alarms(own: Self.linkAlarms(node), shared: shared)
    }

    /// Counts the crashes of all nodes together, because a fault in the leader's work moves with the lease.
    static func crashAlarms(_ members: [MemberStatus]) -> [Alarm] {
        let ages = members.flatMap(\.crashAges)
        let isOngoing = ages.contains { !$0.isAbove(recoveryTime) }
        guard ages.count >= crashesForAlarm, isOngoing else { return [] }

        let nodes = members.filter { !$0.crashAges.isEmpty }.map(\.name)
        return [Alarm(.nodesCrashing(nodes, count: ages.count), isUrgent: urgentCrashCounts.contains(ages.count))]
    }

    /// The alarms about members that are not up, or are up but absent from the store.
    private mutating func absenceAlarms(_ node: NodeState, at now: Instant) -> [Alarm] {
        let members = node.view.members
        let running = members.filter { $0.state == .up }
        // After an outage, all nodes keep the fault for a few seconds.
        let isOutage = node.isStoreUnavailable || running.allSatisfy { $0.member.faults.contains(.redis) }
        let previous = absentSince
        absentSince = [:]
        reported.formIntersection(previous.keys)

        var alarms: [Alarm] = []
        for status in members.sorted(by: { $0.silence > $1.silence }) {
            let hasRedisFault = status.member.faults.contains(.redis)
            let lacksStore = !status.hasHeartbeat || hasRedisFault
            let message: Message
            var isSentByMember = false
            if status.state != .up {
                message = .nodeMissing(status, upCount: running.count, of: members.count)
            } else if lacksStore, !isOutage {
                message = .nodeLacksRedis(status.name)
                isSentByMember = hasRedisFault && status.member.canSendAlarms == true
            } else {
                continue
            }

            let incarnation = status.member.incarnation
            let since = previous[incarnation] ?? now
            absentSince[incarnation] = since
            if now - since >= Self.allowedAbsence, !isSentByMember {
                reported.insert(incarnation)
            }

            var alarm = Alarm(message, name: status.name.rawValue)
            alarm.isConsoleOnly = !reported.contains(incarnation)
            alarms.append(alarm)
        }
        return Array(alarms.prefix(Self.maxAbsenceAlarms))
    }

    /// The alarms of peers that can reach neither WeChat nor the webhook, usually because they have lost the internet.
    ///
    /// An alarm is relayed until the peer reaches WeChat again. Dropping it when only the webhook recovers would send a
    /// false all-clear.
    private mutating func relayedAlarms(_ view: ClusterView) -> [Alarm] {
        let withoutWeChat = view.peers.map(\.member).filter { $0.faults.contains(.wechat) }
        let peers = withoutWeChat.filter { $0.canSendAlarms == false || relayed.contains($0.incarnation) }
        relayed = Set(peers.map(\.incarnation))

        return peers.map { peer in
            // The peer's own message has its last error, but may not fit in its heartbeat.
            let fallback = Message.nodeCannotReachWeChat(peer.name, failure: nil)
            let original = peer.decodedProblems.map(\.message).first { $0.code == fallback.code }
            return Alarm(original ?? fallback, name: peer.name.rawValue)
        }
    }

    private static func linkAlarms(_ node: NodeState) -> [Alarm] {
        let me = node.me
        var alarms: [Alarm] = []
        if me.faults.contains(.wechat) {
            alarms.append(Alarm(.nodeCannotReachWeChat(me.name, failure: node.weChatFailure), name: me.name.rawValue))
        }
        if me.faults.contains(.address) {
            alarms.append(Alarm(.nodeNotAllowed(me.name, apps: me.rejectedApps)))
        }
        for peer in node.view.peers {
            guard let error = peer.requestError else { continue }
            let message = Message.peerUnreachable(peer.member, from: me.name, because: error)
            alarms.append(Alarm(message, name: peer.name.rawValue))
        }
        return alarms
    }
}
