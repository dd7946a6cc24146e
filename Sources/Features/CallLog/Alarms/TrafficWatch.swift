import Alarms
import Basics
import FoundationEssentials
import KeeperCore

/// Derives the alarms about calls from their summaries.
///
/// Every node reads the summaries of all nodes, so they all compute the same alarms and only the leader sends them.
struct TrafficWatch {
    /// Quotas are per app and path.
    struct Quota: Hashable {
        let app: AppID
        let path: String
    }

    private struct Rejection {
        let start: Date
        let last: CallRecord
        let isDaily: Bool
    }

    /// How long the alarm about a per-minute limit lasts after a rejection, since that limit resets every minute.
    ///
    /// An alarm is sent to the webhook after a minute, ignoring short gaps. So this one is sent if calls are rejected
    /// minute after minute, but not after a single burst.
    private static let rateLimitAlarmDuration = Duration.seconds(50)
    /// Bounds the quotas and the apps that are watched at once.
    private static let maxWatched = 1000
    /// The limit for each kind of alarm, above which only the oldest are raised.
    private static let maxAlarms = 100

    private var rejections: [Quota: Rejection] = [:]
    private var streaks: [AppID: FailureStreak] = [:]
    /// The time of each node's latest summary, which is used to detect duplicates.
    private var seenUntil: [String: Date] = [:]

    /// The quotas that have an alarm.
    var quotas: Set<Quota> { Set(rejections.keys) }

    /// Processes summaries in the order that they were written, skipping duplicates.
    mutating func observe(_ summaries: [CallRecord], at now: Date, isWeCom: (AppID) -> Bool) {
        // These are in the future only after our clock was set back, and would hide all calls until it has caught up.
        seenUntil = seenUntil.filter { $0.value <= now }
        let seenBefore = seenUntil
        var latest: Date?
        for call in summaries {
            if let seen = seenBefore[call.node], call.at <= seen { continue }
            // A clock that is ahead for a while must not hide what its node reports afterwards.
            seenUntil[call.node] = min(max(seenUntil[call.node] ?? call.at, call.at), now)
            let app = AppID(call.app)
            observe(call, of: app, as: CallCategory(of: call, isWeCom: isWeCom(app)))
            latest = call.at
        }
        if let latest {
            removeExpired(at: min(latest, now))
        }
    }

    /// Returns the current alarms, calling `clients` to find out who used up a quota.
    mutating func alarms(at now: Date, clients: (Quota) -> [FailedCalls.Share]) -> [Alarm] {
        removeExpired(at: now)
        seenUntil = seenUntil.filter { now - $0.value < Schedule.day }

        let oldestRejections = rejections.sorted { ($0.value.start, $0.key.path) < ($1.value.start, $1.key.path) }
        let quotaAlarms = oldestRejections.prefix(Self.maxAlarms).map { quota, rejection in
            let calls = FailedCalls(
                app: quota.app,
                path: quota.path,
                cause: rejection.last.cause,
                clients: clients(quota)
            )
            return Alarm.quotaExceeded(calls, isDaily: rejection.isDaily)
        }
        let oldestStreaks = streaks.sorted { ($0.value.start, $0.key) < ($1.value.start, $1.key) }
        let failureAlarms = oldestStreaks.compactMap { app, streak in streak.alarm(about: app, at: now) }
        return quotaAlarms + failureAlarms.prefix(Self.maxAlarms)
    }

    /// A call that was rejected for a quota has its own alarm, and counts as neither a success nor a failure.
    private mutating func observe(_ call: CallRecord, of app: AppID, as category: CallCategory) {
        let quota = Quota(app: app, path: call.path)
        switch category {
        case .success:
            streaks[app]?.addSuccess(call)
            // A call that was already in flight may have used the last of the quota.
            if let rejection = rejections[quota], rejection.isDaily, call.startedAt >= rejection.last.at {
                rejections[quota] = nil
            }
        case .userError:
            streaks[app]?.addSuccess(call)
        case .quotaExceeded:
            recordRejection(call, of: quota, isDaily: true)
        case .rateLimited:
            recordRejection(call, of: quota, isDaily: false)
        case .failure:
            guard streaks[app] != nil || streaks.count < Self.maxWatched else { return }
            streaks[app, default: FailureStreak(start: call.at)].addFailure(call)
        }
    }

    private mutating func recordRejection(_ call: CallRecord, of quota: Quota, isDaily: Bool) {
        guard let known = rejections[quota] else {
            if rejections.count < Self.maxWatched {
                rejections[quota] = Rejection(start: call.at, last: call, isDaily: isDaily)
            }
            return
        }
        // Callers that retry a rejected call may also hit the per-minute limit, which matters less than the daily one.
        guard isDaily || !known.isDaily, call.at >= known.last.at else { return }
        rejections[quota] = Rejection(start: known.start, last: call, isDaily: isDaily)
    }

    private mutating func removeExpired(at now: Date) {
        streaks = streaks.filter { !$0.value.isOver(at: now) }
        rejections = rejections.filter { _, rejection in
            guard rejection.isDaily else { return now - rejection.last.at < Self.rateLimitAlarmDuration }
            return BeijingDay(of: now).number <= BeijingDay(of: rejection.last.startedAt).number
        }
    }
}
