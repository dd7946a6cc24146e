import FoundationEssentials

/// The last calls that succeeded and the last that failed, each oldest first.
package struct RecentCalls: Sendable {
    let succeeded: [CallRecord]
    let failed: [CallRecord]

    /// The newest `limit` calls that match, newest first; a search that finds little looks at every call.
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
