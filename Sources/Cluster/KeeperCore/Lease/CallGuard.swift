/// Decides when a rotating call may be made for one app, so that two never overlap.
///
/// A rotating call retires the previous token, and WeChat cannot check a fencing number. Five rules keep the calls
/// apart, with W for `Schedule.callWindow`:
///
/// 1. **Announce, then call.** `begin` writes the call into the app's record, by compare-and-set on the record and the
///    term. The call is over, even at WeChat, W after `begin` was sent.
/// 2. **Wait for an open call.** Nobody begins over a call they have seen open for less than its W. They saw it after
///    it was sent, so by then it is over.
/// 3. **A missing record is an open call**, because it may have held one.
/// 4. **After a change of Redis, wait W**, because it may have forgotten one.
/// 5. **Store only under the open call**, so that a late result cannot close somebody else's. The store enforces this.
///
/// They assume that W is long enough, that nobody edits an open call out of a record, and that two Redis masters never
/// both confirm announcements: with Sentinel, an old master confirms nothing once it has no replica left. Rules 3 and 4
/// wait for the longest W that this node has seen, which may miss a node that died before Redis lost its data.
struct CallGuard {
    /// The record as we last saw it, and as `begin` expects to find it; nil if it was missing.
    private(set) var revision: Record.Revision?
    /// The W of the record's open call; nil if it has none.
    private var window: Duration?
    /// When we first saw the current open call, or saw the record missing.
    private(set) var openSince = Instant.never

    mutating func observe(_ record: Record?, at now: Instant) {
        let wasMissing = revision == nil
        let isMissing = record == nil
        let isUnchanged = isMissing == wasMissing && record?.call?.id == revision?.call
        openSince = isUnchanged ? min(openSince, now) : now
        revision = record?.revision
        window = record?.call?.window
    }

    /// The moment from which no earlier call can still be under way: rules 2, 3 and 4.
    func earliestAnnouncement(_ context: NodeContext) -> Instant {
        let situation = context.situation
        let schedule = context.schedule
        var earliest = Instant.origin

        if let window, schedule.follows(.waitForOpenCall) {
            // The window is not sealed, so it is believed only within bounds.
            let believedWindow = min(max(window, schedule.callWindow), Schedule.callWindowLimit)
            earliest = openSince + believedWindow
        }
        if revision == nil, schedule.follows(.missingRecordIsOpenCall) {
            // Before our term, another leader may have announced a call in a record that we never saw.
            earliest = max(openSince, situation.termStart) + situation.maxCallWindow
        }
        if schedule.follows(.waitAfterStoreChange) {
            earliest = max(earliest, situation.storeChangedAt + situation.maxCallWindow)
        }
        return earliest
    }

    /// Whether a call that starts now still ends within W (rule 1), and stands in the store that we waited for (rule
    /// 4).
    func allowsCall(announcedAt start: Instant, _ context: NodeContext) -> Bool {
        let isTooLate = context.now > start + context.schedule.commandTimeout
        if isTooLate, context.schedule.follows(.announceThenCall) { return false }

        let hasStoreChanged = context.situation.storeChangedAt >= start
        if hasStoreChanged, context.schedule.follows(.waitAfterStoreChange) { return false }
        return true
    }
}

extension Schedule {
    /// Always true outside the simulation.
    fileprivate func follows(_ rule: Rule) -> Bool { omittedRule != rule }
}
