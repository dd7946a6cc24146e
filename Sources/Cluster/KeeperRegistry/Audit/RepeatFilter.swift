import KeeperCore

/// Keeps a client that repeats a harmless request from pushing other records out of the audit trail.
struct RepeatFilter {
    private struct Request: Hashable {
        let event: HistoryEvent
        let address: String?
    }

    private static let maxPerMinute = 5

    private var minute: Int64 = 0
    private var counts: [Request: Int] = [:]

    /// Returns false for a login, or a request that changed nothing, if it has come too often in this minute.
    mutating func admits(_ record: HistoryEntry) -> Bool {
        switch record.event {
        case .loggedIn, .forcedRefresh, .forcedRefreshEnded(_, wasReplaced: false): break
        case .discardedEvents(_, _, count: 0): break
        default: return true
        }
        if record.atMs / 60_000 != minute {
            minute = record.atMs / 60_000
            counts = [:]
        }
        let request = Request(event: record.event, address: record.address)
        counts[request, default: 0] += 1
        return counts[request, default: 0] <= Self.maxPerMinute
    }
}
