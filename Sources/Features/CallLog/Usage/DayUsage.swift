import KeeperCore

/// The requests of one day, counted by client, app and path, and by hour.
package struct DayUsage: Sendable {
    package var rows: [UsageKey: UsageCounts] = [:]
    /// By the hour in Beijing, from 0 to 23; an hour without requests has no entry.
    package var hours: [Int: UsageCounts] = [:]

    /// Each client's total.
    package var clients: [String: UsageCounts] {
        var totals: [String: UsageCounts] = [:]
        for (key, counts) in rows {
            totals[key.client, default: UsageCounts()] += counts
        }
        return totals
    }

    /// Who has used up each of these quotas; one without calls has no entry.
    func heaviestClients(of quotas: Set<TrafficWatch.Quota>) -> [TrafficWatch.Quota: [FailedCalls.Share]] {
        var shares: [TrafficWatch.Quota: [FailedCalls.Share]] = [:]
        for (key, counts) in rows {
            let quota = TrafficWatch.Quota(app: AppID(key.app), path: key.path)
            guard quotas.contains(quota) else { continue }
            let share = FailedCalls.Share(client: key.client, calls: counts.calls, failed: counts.failed)
            shares[quota, default: []].append(share)
        }
        return shares.mapValues { Array($0.sorted(by: Self.hasUsedMore).prefix(FailedCalls.maxClients)) }
    }

    /// Successes decide, because a client that is refused now may be repeating its calls without end.
    private static func hasUsedMore(_ left: FailedCalls.Share, than right: FailedCalls.Share) -> Bool {
        let lead = (left.calls - left.failed) - (right.calls - right.failed)
        if lead != 0 { return lead > 0 }
        return left.calls == right.calls ? left.client < right.client : left.calls > right.calls
    }
}
