import Alarms
import FoundationEssentials
import KeeperCore

/// Notices that an app's pushes keep being refused, as after somebody has changed the Token in WeChat's console.
///
/// Strangers can send forged pushes at any time, so refusals count only while no genuine push comes between them.
struct RejectionWatch {
    private struct Streak {
        let count: Int
        let last: CallbackRejection
        let lastAt: Date
    }

    /// WeChat sends a push three times, so this takes two pushes at least.
    private static let alarmThreshold = 5
    /// A quiet account may get no push that ends the alarm.
    private static let streakTTL: TimeInterval = 3600
    private static let overloadAlarmDuration: TimeInterval = 300
    /// An unauthenticated client can cause an alarm for every app.
    private static let maxAlarms = 20

    private var streaks: [AppID: Streak] = [:]
    private var lastOverload = Date.distantPast

    /// Notes that a push was rejected for lack of a slot, which is an alarm by itself because it may have been genuine.
    mutating func recordOverload(at now: Date) {
        lastOverload = now
    }

    mutating func recordRejection(_ rejection: CallbackRejection, of app: AppID, at now: Date) {
        // Any scanner causes these.
        guard rejection != .unknownApp, rejection != .malformed else { return }
        removeExpiredStreak(of: app, at: now)
        streaks[app] = Streak(count: (streaks[app]?.count ?? 0) + 1, last: rejection, lastAt: now)
    }

    mutating func recordVerifiedPush(for app: AppID) {
        streaks[app] = nil
    }

    mutating func alarms(on node: NodeName, at now: Date) -> [Alarm] {
        for app in streaks.keys {
            removeExpiredStreak(of: app, at: now)
        }
        let alarming = streaks.filter { $0.value.count >= Self.alarmThreshold }
        let listed = alarming.sorted { $0.key < $1.key }.prefix(Self.maxAlarms)
        var alarms = listed.map { Alarm.pushesRejected($0.key, at: node, $0.value.last) }
        if now < lastOverload + Self.overloadAlarmDuration {
            alarms.append(.pushesOverloading(node))
        }
        return alarms
    }

    private mutating func removeExpiredStreak(of app: AppID, at now: Date) {
        if let streak = streaks[app], now.timeIntervalSince(streak.lastAt) > Self.streakTTL {
            streaks[app] = nil
        }
    }
}
