/// Decides when a node may make a rotating call for an app, so that two such calls never overlap.
///
/// A *rotating call* is any fetch of a classic token, or a forced refresh of a stable one.
///
/// Each such call retires the previous token, so two concurrent calls would retire each other's tokens. The lease
/// cannot prevent that: a paused leader may still believe that it leads, and WeChat cannot check a fencing token.
/// Instead, each call is recorded in the store and has a time limit W (`Schedule.callWindow`). There are five rules:
///
/// 1. **Announce, then call.** `begin` writes the call to the app's record, with a compare-and-set on the record and
///    the leader's term number (`Epoch`). The node calls WeChat only if the store confirms this in time, so the call is
///    over, even on WeChat's side, W after `begin` was sent.
/// 2. **Wait for an open call.** A node that sees an open call waits for that call's W before it announces its own. It
///    saw the call after it was announced, so the call is over by then.
/// 3. **A missing record is an open call**, because the record may have contained one.
/// 4. **After a change of Redis, wait W**, because the new server may have lost an open call.
/// 5. **Store only under the open call.** `store` accepts a token only if its call is still the open one, so a late
///    result can neither overwrite a newer token nor close another node's call.
///
/// To see why this is enough, take a call and any later `begin`. If the record still shows the call, the second node
/// has waited for it (rule 2). If the call was closed, its own node closed it after it ended (rule 5). If Redis lost
/// it, the second node saw a missing record (rule 3) or a different server (rule 4), and has waited W since. Each node
/// measures these waits on its own clock, so clocks do not need to be synchronized.
///
/// `put` needs no open call, because it only writes back a known token or saves the result of a non-rotating call. It
/// is a compare-and-set on the record's version, and never closes a call or clears the doubt flag.
///
/// The rules assume that W is long enough, that no other Redis client removes an open call from a record, and that two
/// Redis masters never both confirm announcements. With Sentinel or Redis Cluster, an old master stops confirming them
/// once it has lost its replicas. Rules 3 and 4 use the longest W that this node has seen. That can be too short if it
/// started just after Redis lost its data, since it cannot know that a dead or unreachable node had a longer
/// `wechat.timeout`.
///
/// W allows for a 250 ms freeze between the last deadline check and the send. After a longer one, two calls can overlap
/// at WeChat. Rule 5 still protects the record and marks it as in doubt, so the leader fetches again. If the late node
/// dies first, a client's report or the routine check finds the invalid token.
struct CallGuard {
    /// The revision of the record as we last saw it, or nil if it was missing.
    ///
    /// `begin` succeeds only if the record still has this revision.
    private(set) var revision: Record.Revision?
    /// The open call's time limit (W), or nil if no call is open.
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

    /// The earliest time at which all previous calls are definitely over (rules 2, 3 and 4).
    func earliestAnnouncement(_ context: NodeContext) -> Instant {
        let situation = context.situation
        let schedule = context.schedule
        var earliest = Instant.origin

        if let window, schedule.follows(.waitForOpenCall) {
            // The window is not authenticated, so clamp it to the range that a real node could have written.
            let clampedWindow = min(max(window, schedule.callWindow), Schedule.callWindowLimit)
            earliest = openSince + clampedWindow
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

    /// Whether an announced call may still be sent to WeChat.
    ///
    /// The call must still be able to end within W (rule 1), and the store must not have changed since the
    /// announcement (rule 4).
    func allowsCall(announcedAt start: Instant, _ context: NodeContext) -> Bool {
        let isTooLate = context.now > start + context.schedule.commandTimeout
        if isTooLate, context.schedule.follows(.announceThenCall) { return false }

        let hasStoreChanged = context.situation.storeChangedAt >= start
        if hasStoreChanged, context.schedule.follows(.waitAfterStoreChange) { return false }
        return true
    }
}

extension Schedule {
    /// Whether the rule is enforced.
    ///
    /// Only the simulation ever disables a rule.
    func follows(_ rule: Rule) -> Bool { omittedRule != rule }
}
