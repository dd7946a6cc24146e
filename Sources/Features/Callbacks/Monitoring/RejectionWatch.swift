import Alarms
import FoundationEssentials
import KeeperCore

/// Detects repeated rejections of an app's pushes, for example after the Token is changed in WeChat's console.
///
/// Anyone can send a forged push, so a verified push resets the count.
struct RejectionWatch {
    private struct Streak {
        let count: Int
        let last: CallbackRejection
        let lastAt: Date
    }

    /// The number of consecutive rejections that raises an alarm.
    ///
    /// WeChat tries each push three times, so a single push cannot reach this threshold.
    private static let alarmThreshold = 5
    /// Streaks expire, because a quiet account may never receive a valid push to clear the alarm.
    private static let streakTTL: TimeInterval = 3600
    private static let overloadAlarmDuration: TimeInterval = 300
    /// Caps the alarms, because an unauthenticated client could trigger one for every app.
    private static let maxAlarms = 20

    private var streaks: [AppID: Streak] = [:]
    private var lastOverload = Date.distantPast

    /// Records that a push was rejected because no slot was free.
    ///
    /// A single rejection raises an alarm, because the push may have been genuine.
    mutating func recordOverload(at now: Date) {
        lastOverload = now
    }

    mutating func recordRejection(_ rejection: CallbackRejection, of app: AppID, at now: Date) {
        // Ignore the errors that web scanners routinely trigger.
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
