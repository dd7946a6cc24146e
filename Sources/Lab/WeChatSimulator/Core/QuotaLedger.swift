import Basics
import KeeperCore

/// Counts each app's calls against its quotas.
///
/// Days and minutes are counted from the simulator's start.
struct QuotaLedger: Sendable {
    enum Quota: Hashable {
        case classicPerDay
        case stablePerDay
        case forcedPerDay
        case perMinute(TokenType)
        case callsPerDay(path: String)

        fileprivate var isDaily: Bool {
            switch self {
            case .classicPerDay, .stablePerDay, .forcedPerDay, .callsPerDay: true
            case .perMinute: false
            }
        }

        /// The index of the day or minute that contains `now`.
        fileprivate func window(at now: Instant) -> Int64 {
            now.sinceOrigin.wholeSeconds / (isDaily ? 86_400 : 60)
        }

        fileprivate func limit(of app: SimulatedApp) -> Int {
            switch self {
            case .classicPerDay: app.classicPerDay
            case .stablePerDay: app.stablePerDay
            case .forcedPerDay: app.forcedPerDay
            case .perMinute: app.perMinute
            case .callsPerDay(let path): app.callsPerDay[path] ?? .max
            }
        }
    }

    private struct Usage {
        let window: Int64
        let calls: Int
    }

    private var usageByApp: [String: [Quota: Usage]] = [:]

    func used(_ quota: Quota, by app: SimulatedApp, at now: Instant) -> Int {
        guard let usage = usageByApp[app.id]?[quota] else { return 0 }
        return usage.window == quota.window(at: now) ? usage.calls : 0
    }

    /// Counts one call, or throws if the quota is used up.
    mutating func spend(_ quota: Quota, of app: SimulatedApp, at now: Instant) throws(SimulatedError) {
        let calls = used(quota, by: app, at: now)
        guard calls < quota.limit(of: app) else {
            throw quota.isDaily ? .dailyQuota : .minuteQuota
        }
        usageByApp[app.id, default: [:]][quota] = Usage(window: quota.window(at: now), calls: calls + 1)
    }
}
