import FoundationEssentials

/// The most recent successful and failed calls, each list oldest first.
package struct RecentCalls: Sendable {
    let succeeded: [CallRecord]
    let failed: [CallRecord]

    /// Returns up to `limit` matching calls, newest first.
    ///
    /// In the worst case, this scans the entire log.
    package func newest(_ limit: Int, matching filter: CallFilter) -> [CallRecord] {
        var found: [CallRecord] = []
        for log in filter.onlyFailed ? [failed] : [failed, succeeded] {
            let end = found.count + limit
            for call in log.reversed() where filter.matches(call) {
                found.append(call)
                if found.count == end { break }
            }
        }
        found.sort { $0.at > $1.at }
        return Array(found.prefix(limit))
    }
}
