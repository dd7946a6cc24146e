/// The records that the next ticks should read.
///
/// Records that the store lists as changed go first. Eviction and tampering do not show up as changes, so a slow sweep
/// also rereads all records in turn.
struct ReadQueue {
    /// Our position in the store's list of changes, or nil until the store has replied to a tick.
    private(set) var cursor: UInt64?

    private var unread = TimerQueue()
    private var sweepPosition = 0
    private var nextSweep = Instant.origin

    var isEmpty: Bool { unread.isEmpty }

    /// Whether the store's list of changes ends before our cursor, which shows that it has lost data.
    func isAhead(of reply: StoreReply) -> Bool {
        guard let cursor else { return false }
        return reply.cursor < cursor
    }

    mutating func advanceCursor(past reply: StoreReply) { cursor = reply.cursor }

    mutating func addFirst(_ id: CredentialID) { unread.setUrgent(id) }

    mutating func remove(_ id: CredentialID) { unread.remove(id) }

    mutating func addAll(_ ids: [CredentialID], at now: Instant) {
        for id in ids {
            unread.set(id, to: now)
        }
    }

    /// Queues the next batch of `ids` if a sweep is due.
    mutating func sweep(_ ids: [CredentialID], at now: Instant) {
        guard nextSweep <= now, !ids.isEmpty else { return }
        nextSweep = now + Schedule.sweepPeriod
        for _ in 0..<min(ids.count, Schedule.sweepSize) {
            sweepPosition = (sweepPosition + 1) % ids.count
            unread.set(ids[sweepPosition], to: now)
        }
    }

    /// Removes and returns as many records as one tick may read.
    mutating func nextPage(at now: Instant) -> [CredentialID] {
        var page: [CredentialID] = []
        while page.count < Tick.pageSize, let id = unread.pop(at: now) {
            page.append(id)
        }
        return page
    }
}
