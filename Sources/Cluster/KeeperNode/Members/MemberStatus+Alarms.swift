import Alarms
import Basics
import KeeperCore

extension [MemberStatus] {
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

    /// The alarms about repeated crashes and absent members.
    var alarms: [Alarm] {
        let longestAbsentFirst = filter { $0.state != .up }.sorted { $0.absence > $1.absence }
        return crashAlarms + longestAbsentFirst.prefix(Self.maxAbsenceAlarms).map(absenceAlarm)
    }

    /// Counts the crashes of all nodes together, because a fault in the leader's work moves with the lease.
    private var crashAlarms: [Alarm] {
        let ages = flatMap(\.crashAges)
        let isOngoing = ages.contains { !$0.isAbove(Self.recoveryTime) }
        guard ages.count >= Self.crashesForAlarm, isOngoing else { return [] }

        let nodes = filter { !$0.crashAges.isEmpty }.map(\.name)
        let isUrgent = Self.urgentCrashCounts.contains(ages.count)
        return [Alarm(.nodesCrashing(nodes, count: ages.count), isUrgent: isUrgent)]
    }

    private func absenceAlarm(about absent: MemberStatus) -> Alarm {
        let upCount = count { $0.state == .up }
        var alarm = Alarm(.nodeMissing(absent, upCount: upCount, of: count), name: absent.name.rawValue)
        alarm.isConsoleOnly = absent.absence < Self.allowedAbsence
        return alarm
    }
}
