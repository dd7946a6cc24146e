import Alarms
import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperNode

extension InboxOverview {
    static let lossAlarmDuration = Duration.seconds(3600)
    /// A little more than the minute that one delivery may take.
    private static let waitBeforeWarning = Duration.seconds(65)
    private static let waitBeforeWebhook = Duration.seconds(300)
    private static let failureAlarmDuration = Duration.seconds(300)
    /// Long enough that a restart does not raise an alarm.
    private static let maxDowntime = Duration.seconds(60)
    private static let alarmThresholdPercent = 50
    /// Keeps the console readable when many subscribers fail at once.
    static let maxAlarms = 20

    /// Returns the alarms for this node's inbox, most serious first.
    func diskAlarms(on node: NodeName, at now: Date) -> [Alarm] {
        var alarms: [Alarm] = []
        if let diskError {
            alarms.append(.inboxFailing(node, diskError))
        }
        if Self.isWithin(Self.lossAlarmDuration, damagedAt, of: now) {
            alarms.append(.fileDamaged(node))
        }
        let percent = disk.maxBytes > 0 ? disk.bytes * 100 / disk.maxBytes : 0
        if percent >= Self.alarmThresholdPercent {
            alarms.append(.inboxFilling(node, percent: percent))
        }
        return alarms
    }

    /// Returns the alarms for absent members that have the only copy of some events.
    static func strandedEventAlarms(on members: [ClusterMember]) -> [Alarm] {
        let holders = members.filter { $0.unqueuedEvents > 0 && $0.silence >= maxDowntime }
        let largestFirst = holders.sorted { $0.unqueuedEvents > $1.unqueuedEvents }
        return largestFirst.prefix(maxAlarms).map { .eventsStranded($0.name, count: $0.unqueuedEvents) }
    }

    /// Returns the alarms for replaced inboxes and configured subscribers, most serious first.
    func eventAlarms(in directory: Directory, at now: Date) -> [Alarm] {
        var alarms: [Alarm] = []
        for report in replaced.sorted(by: { $0.node < $1.node }) where report.unqueuedCount > 0 {
            alarms.append(.inboxReplaced(report.node, count: report.unqueuedCount))
        }
        for (id, queue) in queues.sortedByName {
            guard let subscriber = directory.subscriber(id) else { continue }
            alarms += Self.backlogAlarms(about: queue, of: subscriber, at: now)
        }
        return Array(alarms.sortedBySeverity.prefix(Self.maxAlarms))
    }

    /// Returns the subscribers with a recent decryption failure.
    func subscribersWithUnreadableEvents(at now: Date) -> Set<Subscriber.ID> {
        Set(queues.filter { Self.recent($0.value.lastFailure, at: now) == .unreadable }.keys)
    }

    private static func backlogAlarms(about queue: Queue, of subscriber: Subscriber, at now: Date) -> [Alarm] {
        var alarms: [Alarm] = []
        if isWithin(lossAlarmDuration, queue.lastLostAt, of: now) {
            alarms.append(.eventsLost(subscriber.id, count: queue.lostCount))
        }
        // A blocked subscriber has its own alarm, and so has a stopped node that holds events.
        if let oldest = queue.oldest, !subscriber.isBlocked, queue.backlog > queue.strandedCount {
            let age = Duration.seconds(now.timeIntervalSince(oldest))
            let failure = recent(queue.lastFailure, at: now)
            let isDueForWebhook = age >= waitBeforeWebhook || failure == .unreadable
            if isDueForWebhook || age >= waitBeforeWarning {
                let cause = failure?.message(for: subscriber)
                var alarm = Alarm.eventsWaiting(subscriber.id, count: queue.backlog, age: age, cause)
                alarm.isConsoleOnly = !isDueForWebhook
                alarms.append(alarm)
            }
        }
        // A full queue only affects pull subscribers. The others receive events directly from the nodes' disks.
        if queue.isFull, subscriber.client != nil {
            alarms.append(.queueFull(subscriber.id))
        }
        return alarms
    }

    private static func recent(_ failure: DatedFailure?, at now: Date) -> DeliveryFailure? {
        isWithin(failureAlarmDuration, failure?.at, of: now) ? failure?.cause : nil
    }

    private static func isWithin(_ duration: Duration, _ time: Date?, of now: Date) -> Bool {
        time.map { now.timeIntervalSince($0) < duration.inSeconds } ?? false
    }
}
