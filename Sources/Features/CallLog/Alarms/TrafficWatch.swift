import Alarms
import Basics
import FoundationEssentials
import KeeperCore

/// Derives the alarms about quotas from call summaries.
///
/// Every node reads all summaries and computes the same alarms, so only the leader needs to send them.
struct TrafficWatch {
    /// Identifies a quota by app and path.
    struct Quota: Hashable {
        let app: AppID
        let path: String
    }

    private struct Rejection {
        let start: Date
        let last: CallRecord
        let isDaily: Bool
    }

    /// How long a rate limit alarm stays active after a rejection.
    ///
    /// Alarms are sent to the webhook after a minute, ignoring short gaps. This duration is slightly shorter, so
    /// sustained rejections trigger the webhook but a single burst does not.
    private static let rateLimitAlarmDuration = Duration.seconds(50)
    /// The maximum number of quotas to track at once.
    private static let maxWatched = 1000
    /// The maximum number of alarms.
    ///
    /// The oldest take priority.
    private static let maxAlarms = 100

    private var rejections: [Quota: Rejection] = [:]
    /// The time of each node's latest summary, which is used to detect duplicates.
    private var seenUntil: [String: Date] = [:]

    /// The quotas that have an alarm.
    var quotas: Set<Quota> { Set(rejections.keys) }

    /// Processes summaries in the order that they were written, skipping duplicates.
    mutating func observe(_ summaries: [CallRecord], at now: Date, isWeCom: (AppID) -> Bool) {
        // Drop future timestamps, which appear if our clock is set back. They would make new calls look like
        // duplicates.
        seenUntil = seenUntil.filter { $0.value <= now }
        let seenBefore = seenUntil
        var latest: Date?
        for call in summaries {
            if let seen = seenBefore[call.node], call.at <= seen { continue }
            // Clamp to `now`, so that we do not skip a node's later calls if its clock was briefly ahead.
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
        return oldestRejections.prefix(Self.maxAlarms).map { quota, rejection in
            let calls = FailedCalls(
                app: quota.app,
                path: quota.path,
                cause: rejection.last.cause,
                clients: clients(quota)
            )
            return Alarm.quotaExceeded(calls, isDaily: rejection.isDaily)
        }
    }

    private mutating func observe(_ call: CallRecord, of app: AppID, as category: CallCategory) {
        let quota = Quota(app: app, path: call.path)
        switch category {
        case .success:
            // A call that was already in flight may have used the last of the quota.
            if let rejection = rejections[quota], rejection.isDaily, call.startedAt >= rejection.last.at {
                rejections[quota] = nil
            }
        case .userError, .failure:
            break
        case .quotaExceeded:
            recordRejection(call, of: quota, isDaily: true)
        case .rateLimited:
            recordRejection(call, of: quota, isDaily: false)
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
        rejections = rejections.filter { _, rejection in
            guard rejection.isDaily else { return now - rejection.last.at < Self.rateLimitAlarmDuration }
            return BeijingDay(of: now).number <= BeijingDay(of: rejection.last.startedAt).number
        }
    }
}
