import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperStore

extension InboxReport {
    private static let maxWait = Duration.seconds(300)
    private static let lossMemory = Duration.seconds(3600)
    private static let alarmingPercent = 50
    /// A page with more would say no more.
    private static let maxAlarms = 20

    /// What is wrong with the inbox, and with those of its queues whose subscribers still exist; the gravest first.
    func alarms(on node: NodeName, in directory: Directory, at now: Date) -> [CallbackAlarm] {
        var alarms: [CallbackAlarm] = []
        if let damagedAt, now.timeIntervalSince(damagedAt) < Self.lossMemory.inSeconds {
            alarms.append(.fileDamaged(node))
        }
        let percent = maxBytes > 0 ? Int(Double(bytes) / Double(maxBytes) * 100) : 0
        if percent >= Self.alarmingPercent {
            alarms.append(.inboxFilling(percent: percent))
        }
        for (id, queue) in queues.sorted(by: { $0.key.description < $1.key.description }) {
            guard let subscriber = directory.subscriber(id) else { continue }
            alarms += Self.alarms(about: queue, of: subscriber, at: now)
        }
        let gravestFirst = Alarm.Kind.allCases.flatMap { kind in alarms.filter { $0.kind == kind } }
        return Array(gravestFirst.prefix(Self.maxAlarms))
    }

    private static func alarms(about queue: Queue, of subscriber: Subscriber, at now: Date) -> [CallbackAlarm] {
        func age(of time: Date?) -> Duration? {
            time.map { .seconds(now.timeIntervalSince($0)) }
        }

        var recentFailure: DeliveryFailure?
        if let age = age(of: queue.lastFailedAt), age < maxWait {
            recentFailure = queue.lastFailure
        }

        var alarms: [CallbackAlarm] = []
        if let age = age(of: queue.lastLostAt), age < lossMemory {
            alarms.append(.eventsLost(subscriber.id, count: queue.lostCount))
        }
        if let age = age(of: queue.oldest), age >= maxWait {
            alarms.append(.eventsWaiting(subscriber.id, count: queue.backlog, age: age, recentFailure))
        }
        if subscriber.replies == .only, let recentFailure {
            alarms.append(.pushesUnanswered(subscriber.id, recentFailure))
        }
        if subscriber.replies == .ifInTime, let recentFailure, recentFailure.concernsReply {
            alarms.append(.replyDropped(subscriber.id, recentFailure))
        }
        return alarms
    }
}
