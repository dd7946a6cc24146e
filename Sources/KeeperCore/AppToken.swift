/// Keeps one token or ticket: renews it, checks it, repairs it and writes it to the store, one step at a time.
///
/// A rotating call goes `begin`, WeChat, `store`, when `CallGuard` allows it. If its outcome is unknown, it simply stays
/// open. An open call and the doubt flag are the record's *marks*: either puts the token in doubt, and the leader then
/// fetches another. A *probe* is a harmless call that shows whether a token works.
struct AppToken {
    /// Something to do for this credential.
    enum Step {
        /// Repeat a `store` or `finish` that got no reply.
        case close(StoreCommand)
        case put
        case fetch(Cause)
        case probe
    }

    private struct Call {
        var cause: Cause
        var kind: CallKind
        var key: CredentialKey
        var epoch: Epoch
        var startedAt: Instant
        var version: UInt64
        /// Nil for a call that needs no announcement.
        var id: OpenCall.ID?
    }

    private indirect enum Activity {
        case announcing(Call)
        case calling(Call)
        case writing(sentAt: Instant, isResult: Bool)
        case probing(Fingerprint, isReported: Bool)
    }

    /// What we keep of the record as it was last read.
    private struct Stored: Equatable {
        var revision: Record.Revision?
        var trouble: Trouble?
        var isMarked: Bool
        var isForeign: Bool
    }

    private(set) var app: CredentialKey
    /// The newest credential this node knows; the store can never take it back to an older one.
    private(set) var credential: Credential?
    /// For a ticket, the token that fetches it.
    private var ownersToken: Token?
    /// What callers are waiting for.
    var demand = (hasReport: false, hasOrder: false)

    private var activity: Activity?
    private var adoptedAt = Instant.origin
    private var isAwaited: Bool
    private let jitter: Double

    // The record.
    private var stored: Stored?
    private var callGuard = CallGuard()
    /// When we first saw that it lacks our credential.
    private var behindSince: Instant?
    private var closing: StoreCommand?
    private var wroteAt = Instant.origin
    private var nextWrite = Instant.origin

    // Doubt and death.
    private var doubtSince: Instant?
    /// When a rotating call of ours ended without being stored; kept here so that erasing the marks cannot hide it.
    private var unstoredCallAt: Instant?
    /// Why the token counts as dead.
    private var death: Cause?
    private var earlyDeaths: (count: Int, last: Instant?) = (0, nil)
    private var limiter = RotationLimiter()

    // Calls.
    private var trouble: Trouble?
    private var failures = 0
    private var backoff: (until: Instant, trouble: Trouble, reaction: Refusal.Reaction?)?
    private var calledAt: Instant?
    /// When a call last ended that was as good as an operator's order.
    private var orderDoneAt = Instant.origin

    // Checks.
    private var nextWatch = Instant.never
    /// A check out of turn, after a takeover or while isolated.
    private var nextCheck = Instant.never
    private var probedAt: Instant?
    /// Checks in a row without a verdict, and whether the last one even reached WeChat's API.
    private var failedChecks = (count: 0, wasRefused: false)
    /// The result of the last check of a report: the token works, unless there was trouble.
    private var verdict: (until: Instant, trouble: Trouble?)?

    init(_ app: CredentialKey, isAwaited: Bool, jitter: Double) {
        (self.app, self.isAwaited, self.jitter) = (app, isAwaited && app.owner == nil, jitter)
    }

    var isBusy: Bool { activity != nil }
    var hasPendingClose: Bool { closing != nil }
    var isKnownToBeShutOut: Bool { stored?.trouble?.contact == .shutOut && backoff?.trouble.contact == .shutOut }
    /// A result is served only once the store has had its chance to take it, so that other nodes have it too.
    var isStoringResult: Bool { if case .writing(_, isResult: true) = activity { true } else { false } }

    var isFetching: Bool {
        switch activity {
        case .announcing, .calling: true
        case .writing, .probing, nil: isStoringResult
        }
    }

    // MARK: What to do next

    /// The step that is due first; nil if there is none, or one is under way.
    func nextStep(_ context: Context) -> (step: Step, at: Instant)? {
        guard !isBusy else { return nil }
        var next = pendingWrite(context)
        let now = context.now
        func consider(_ step: Step, at time: Instant) {
            if max(time, now) < max(next?.at ?? .never, now) { next = (step, time) }
        }
        if let fetch = nextFetch(context) { consider(.fetch(fetch.cause), at: fetch.at) }
        // If the repair has to wait, the other nodes must stop vouching for the token.
        if needsRotation, context.situation.isLeader, stored?.isMarked == false {
            consider(.put, at: nextWrite)
        }
        guard !app.line.isTicket, usableCredential(at: now) != nil else { return next }
        if context.situation.isLeader {
            if demand.hasReport { consider(.probe, at: now) }
            consider(.probe, at: nextCheck)
            let canFetch = watchesByFetching && backoff?.until ?? .origin <= nextWatch
            consider(canFetch ? .fetch(.watch) : .probe, at: nextWatch)
        } else if context.situation.isIsolated, app.line == .classic {
            consider(.probe, at: nextCheck)
        }
        return next
    }

    private func pendingWrite(_ context: Context) -> (step: Step, at: Instant)? {
        guard let stored, context.situation.isStoreReachable else { return nil }
        if let closing { return (.close(closing), nextWrite) }
        if unstoredCallAt != nil, !stored.isMarked { return (.put, nextWrite) }
        if context.situation.isLeader {
            return !holdsOurCredential || stored.trouble != sharedTrouble ? (.put, nextWrite) : nil
        }
        // The leader may be a node that started after the store lost the token.
        guard let behindSince, !stored.isForeign else { return nil }
        return (.put, max(nextWrite, behindSince + Schedule.restoreDelay))
    }

    /// Why and when the leader will next ask WeChat for a credential.
    private func nextFetch(_ context: Context) -> (cause: Cause, at: Instant)? {
        guard context.situation.isLeader, stored != nil, app.owner == nil || ownersToken != nil else { return nil }
        let (now, canAnnounce) = (context.now, closing == nil && context.situation.isStoreReachable)
        let announcement = canAnnounce ? max(nextWrite, callGuard.earliestAnnouncement(context)) : .never
        var next: (cause: Cause, at: Instant)?
        func consider(_ cause: Cause, at wanted: Instant) {
            // An operator may just have fixed what WeChat refused, so an order does not back off.
            var time = cause == .ordered ? wanted : max(wanted, backoff?.until ?? .origin)
            if needsAnnouncement(cause) { time = max(time, announcement) }
            // Every call without an answer may cost quota, whichever node made it.
            if cause != .ordered, app.line == .classic, unstoredCallAt != nil, failures > Schedule.quickRetries {
                time = max(time, callGuard.openSince + context.schedule.repairSpacing)
            }
            if max(time, now) < max(next?.at ?? .never, now) { next = (cause, time) }
        }
        if demand.hasOrder { consider(.ordered, at: .origin) }
        consider(now < credential?.expiresAt ?? .origin ? .due : .missing, at: renewalTime(context.schedule))
        if let death { consider(death, at: app.line == .classic ? limiter.nextRepair(isDead: true) : .origin) }
        if doubtSince != nil { consider(.doubt, at: limiter.nextRepair(isDead: false)) }
        return next
    }

    private func renewalTime(_ schedule: Schedule) -> Instant {
        guard let credential, credential.comes(from: app) else { return .origin }
        let due = schedule.dueTime(of: credential, jitter: jitter)
        guard trouble == nil else { return due }
        let calledAt = max(calledAt ?? credential.fetchedAt, credential.fetchedAt)
        // WeChat may keep returning the same value, and WeCom does so to the last second.
        let poll = min(calledAt + schedule.pollPause(for: credential), credential.expiresAt - Schedule.retryPause * 2)
        return max(due, poll, calledAt + Schedule.retryPause)
    }

    /// Only `store` clears the marks, so doubt is resolved under an open call on every line.
    private func needsAnnouncement(_ cause: Cause) -> Bool { cause == .doubt || kind(for: cause)?.rotates == true }

    private func kind(for cause: Cause) -> CallKind? {
        switch app.line {
        case .classic: .classic
        case .stable: cause == .ordered ? .stableForced : .stable
        case .wecom: .wecom
        case .ticket(let type): ownersToken.map { .ticket(type, of: app.owner ?? app.id, with: $0) }
        }
    }

    /// Starts a step that `nextStep` returned.
    mutating func start(_ step: Step, _ context: inout Context) {
        switch step {
        case .close(let command): write(command, &context)
        case .put: write(put(&context), &context)
        case .fetch(let cause): fetch(because: cause, &context)
        case .probe:
            guard let credential else { return }
            activity = .probing(credential.fingerprint, isReported: demand.hasReport)
            context.actions.append(.probe(app.id, credential.token, deadline: context.callDeadline))
        }
    }

    // MARK: A call, from announcement to store

    private mutating func fetch(because cause: Cause, _ context: inout Context) {
        guard let kind = kind(for: cause), let epoch = context.situation.term else { return }
        var call = Call(
            cause: cause, kind: kind, key: app, epoch: epoch, startedAt: context.now,
            version: nextVersion(context))
        guard needsAnnouncement(cause) else { return make(call, &context) }
        let open = OpenCall(id: context.newCallID(), window: context.schedule.callWindow)
        call.id = open.id
        activity = .announcing(call)
        context.send(
            .begin(
                app.id, open, over: callGuard.revision, holder: context.incarnation, epoch: epoch,
                isInDoubt: doubtSince != nil))
    }

    /// Makes the call if `begin` succeeded in time; `reply` is nil if none came.
    private mutating func announced(_ call: Call, _ reply: StoreReply?, _ context: inout Context) {
        guard let reply else { return trouble = .lateAnnouncement }
        guard let id = call.id, callGuard.revision?.call == id else { return }
        guard reply.isReplicated else { return ended(call, .notSent(Trouble("redis-noacks")), &context) }
        if callGuard.allowsCall(announcedAt: call.startedAt, context) { return make(call, &context) }
        trouble = .lateAnnouncement
        close(.finish(app.id, call: id), &context)
    }

    private mutating func make(_ call: Call, _ context: inout Context) {
        activity = .calling(call)
        context.actions.append(.call(app.id, call.kind, deadline: context.callDeadline))
    }

    mutating func called(_ outcome: CallOutcome, _ context: inout Context) {
        if case .calling(let call) = activity { ended(call, outcome, &context) }
    }

    private mutating func ended(_ call: Call, _ outcome: CallOutcome, _ context: inout Context) {
        (activity, calledAt, isAwaited) = (nil, call.startedAt, false)
        if call.kind == kind(for: .ordered) { orderDoneAt = context.now }
        switch outcome {
        case .issued(let token, let life): received(token, life: life, from: call, &context)
        case .refused(let refusal): failed(call, refusal.trouble, refusal.reaction, mayHaveRotated: false, &context)
        case .notSent(let trouble): failed(call, trouble, nil, mayHaveRotated: false, &context)
        case .unknown(let trouble, let isLate):
            failed(call, trouble, nil, mayHaveRotated: call.kind.rotates, &context)
            // If we were frozen meanwhile, only a request that left late can have crossed our successor's.
            let end = min(context.now, isLate ? .never : call.startedAt + context.schedule.callTimeout)
            if call.kind.rotates, credential?.fetchedAt ?? .origin < end { rememberUnstored(call, at: end) }
        }
    }

    private mutating func received(_ token: Token, life: Duration, from call: Call, _ context: inout Context) {
        let (now, old) = (context.now, credential)
        let new = makeCredential(for: token, life: life, from: call, context)
        (trouble, failures, backoff) = (nil, 0, nil)
        (nextWatch, nextCheck) = (context.nextWatch, .never)
        if let old, old.token == token {
            if death != nil { (death, verdict) = (nil, (now + Schedule.verdictLife, nil)) }
            let isNews = (new.expiresAt - old.expiresAt).isAbove(Schedule.expiryTolerance) || old.expiresAt <= now
            guard isNews || !old.comes(from: call.key) || app.line.isTicket || call.id != nil else { return }
        } else {
            if new.cause == .dead, death == nil { context.note(.diedEarly(app.id, errcode: nil)) }
            context.note(.fetched(app.id, new, took: now - call.startedAt))
        }
        if new.version > old?.version ?? 0 { adopt(new, context) }
        guard let id = call.id else { return write(put(&context), isResult: true, &context) }
        if call.kind.rotates { rememberUnstored(call, at: now) }
        close(.store(app.id, call: id, new.shifted(by: context.storeOffset)), &context)
    }

    private func makeCredential(for token: Token, life: Duration, from call: Call, _ context: Context) -> Credential {
        var new = Credential(
            version: call.version, epoch: call.epoch, token: token, fingerprint: context.fingerprint(token),
            earlier: [], life: life, fetchedAt: call.startedAt, expiresAt: call.startedAt + life, line: call.key.line,
            account: call.key.account, cause: call.cause)
        // WeChat says 7200 s of a ticket of any age, so only seeing it replace another tells how old it is.
        if app.line.isTicket { new.expiresAt = call.startedAt + context.schedule.trust(in: new) }
        guard let old = credential else { return new }
        let isSame = old.token == token
        new.earlier = isSame ? old.earlier : [old.fingerprint] + old.earlier.prefix(Schedule.earlierTokens - 1)
        if app.line.isTicket, old.comes(from: call.key) {
            new.expiresAt = max(new.expiresAt, isSame ? old.expiresAt : old.fetchedAt + life)
        }
        if call.cause == .watch, !isSame {
            let isEarly = old.expiresAt - context.now > context.schedule.overlap + Schedule.clockTolerance
            new.cause = isEarly && doubtSince == nil && old.version < new.version ? .dead : .due
        }
        return new
    }

    /// - Parameter reaction: nil if WeChat did not answer.
    private mutating func failed(
        _ call: Call, _ trouble: Trouble, _ reaction: Refusal.Reaction?, mayHaveRotated: Bool, _ context: inout Context
    ) {
        failures += 1
        // `force_refresh` has a quota of its own, which must not hold up ordinary renewals.
        let reaction = call.kind == .stableForced ? reaction.map { _ in .backOff } : reaction
        let pause = context.schedule.pause(after: reaction ?? .backOff, failures: failures, jitter: jitter)
        // A second call without an answer may have ended the token that we serve.
        if mayHaveRotated, unstoredCallAt != nil { nextCheck = context.now + Schedule.lateness }
        (self.trouble, backoff) = (trouble, (context.now + pause, trouble, reaction))
        context.note(
            .fetchFailed(
                app.id, call.cause, trouble, mayHaveRotated: mayHaveRotated, failures: failures, retryAfter: pause))
        if mayHaveRotated {
            limiter.count(call.cause, at: context.now)
        } else if let id = call.id {
            close(.finish(app.id, call: id), &context)
        }
    }

    private mutating func rememberUnstored(_ call: Call, at end: Instant) {
        (unstoredCallAt, doubtSince) = (end, doubtSince ?? call.startedAt)
    }

    private mutating func close(_ command: StoreCommand, _ context: inout Context) {
        closing = command
        write(command, isResult: true, &context)
    }

    // MARK: The record

    private var holdsOurCredential: Bool {
        stored?.revision?.version ?? 0 == credential?.version ?? 0 && stored?.isForeign == false
    }

    /// The trouble as the record should have it: with the verdict, so that no node vouches for a dead token.
    private var sharedTrouble: Trouble? {
        var shared = trouble
        shared?.leavesDeadToken = death != nil
        return shared
    }

    private func nextVersion(_ context: Context) -> UInt64 {
        max(
            UInt64(clamping: (context.now + context.storeOffset).sinceOrigin.milliseconds),
            (credential?.version ?? 0) + 1)
    }

    private func put(_ context: inout Context) -> StoreCommand {
        .put(
            app.id, credential?.shifted(by: context.storeOffset), sharedTrouble, over: stored?.revision?.version ?? 0,
            placeholder: .placeholder(context.newCallID(), window: context.situation.longestCallWindow),
            isInDoubt: (doubtSince != nil || needsRotation) && stored?.isMarked == false)
    }

    private mutating func write(_ command: StoreCommand, isResult: Bool = false, _ context: inout Context) {
        activity = .writing(sentAt: context.now, isResult: isResult)
        context.send(command)
    }

    /// Takes in the reply to a write; nil if there was none.
    mutating func replied(to command: StoreCommand, _ reply: StoreReply?, _ context: inout Context) {
        let finished = activity
        (activity, wroteAt, nextWrite) = (nil, context.now, max(nextWrite, context.now + Schedule.retryPause))
        let record = reply?.records.first ?? nil
        switch finished {
        case .announcing(let call):
            if let reply { observe(record, storeTime: reply.time, sentAt: call.startedAt, &context) }
            announced(call, reply, &context)
        case .writing(let sentAt, _):
            guard let reply else { return }
            if command == closing { closing = nil }
            if case .store(_, _, let ours) = command {
                if record?.credential?.token == ours.token {
                    unstoredCallAt = nil
                } else {
                    context.note(.storedLate(app.id))
                }
            }
            let wasBehind = behindSince != nil
            observe(record, storeTime: reply.time, sentAt: sentAt, &context)
            if case .put = command, wasBehind, holdsOurCredential { context.note(.restored(app.id)) }
        case .calling, .probing, nil: break
        }
    }

    /// Takes in the record as a tick read it, unless a write of ours may have overtaken that tick.
    /// - Returns: whether anything changed.
    mutating func read(_ record: Record?, storeTime: Instant, sentAt: Instant, _ context: inout Context) -> Bool {
        switch activity {
        case .announcing, .writing: false
        case .calling, .probing, nil:
            sentAt >= wroteAt && observe(record, storeTime: storeTime, sentAt: sentAt, &context)
        }
    }

    @discardableResult
    private mutating func observe(
        _ record: Record?, storeTime: Instant, sentAt: Instant, _ context: inout Context
    ) -> Bool {
        let (old, before) = (stored, (behindSince, doubtSince, trouble, death))
        stored = Stored(
            revision: record?.revision, trouble: record?.trouble,
            isMarked: record?.isMarked == true, isForeign: record?.isForeign == true)
        callGuard.observe(record, at: context.now)

        var isAdopted = false
        if let theirs = record?.credential {
            // After the store's clock was set back, two nodes can give out the same version; the store decides.
            let isTie = theirs.version == credential?.version && theirs.token != credential?.token
            // We may have read this version while that clock was far ahead, and taken it for expired.
            let isMisread =
                theirs.version == credential?.version && credential?.expiresAt ?? .never <= context.now
                && theirs.expiresAt > storeTime + Schedule.clockTolerance
            isAdopted = isTie || isMisread || theirs.version > credential?.version ?? 0
            if isAdopted {
                adopt(theirs.received(storeTime: storeTime, sentAt: sentAt), context)
            } else if let ours = credential, ours.version == theirs.version, context.situation.isLeader, !isBusy {
                // After a jump of the store's clock the stored times would mislead a new node.
                // A higher version has them written again.
                let error = theirs.expiresAt - (ours.expiresAt + context.storeOffset)
                if error.isAbove(Schedule.clockTolerance), record?.isMarked == false { credential?.version += 1 }
            }
        }
        behindSince = holdsOurCredential || credential == nil ? nil : behindSince ?? context.now
        if let record, record.isMarked {
            doubtSince = doubtSince ?? sentAt
        } else if record != nil, holdsOurCredential, unstoredCallAt == nil {
            doubtSince = nil
        }
        if let record, holdsOurCredential, old == nil || !context.situation.isLeader { trouble = record.trouble }
        if trouble != nil { isAwaited = false }
        // Whether the token works is for the leader to say.
        if old == nil || !context.situation.isLeader && !context.situation.isIsolated {
            death = holdsOurCredential && record?.trouble?.leavesDeadToken == true ? .reported : nil
        }
        return isAdopted || stored != old || (behindSince, doubtSince, trouble, death) != before
    }

    /// Takes in a credential that the leader sent in answer to a forward.
    mutating func learn(_ new: Credential, _ context: Context) {
        if new.version > credential?.version ?? 0 { adopt(new, context) }
    }

    private mutating func adopt(_ new: Credential, _ context: Context) {
        let now = context.now
        // Every node counts what it sees, so that moving the lease does not reset the limits.
        limiter.space(after: new, context.schedule, at: now)
        if new.token != credential?.token {
            limiter.count(new.cause, at: now)
            if new.cause == .dead, death != .dead { earlyDeaths = (earlyDeaths.count + 1, new.fetchedAt) }
            (adoptedAt, death, verdict, failedChecks.count) = (now, nil, nil, 0)
            (trouble, failures, backoff, nextWatch) = (nil, 0, nil, context.nextWatch)
        }
        // A token fetched after our call ended supersedes it, and storing ours now would only raise doubt.
        if let end = unstoredCallAt, new.fetchedAt >= end { (unstoredCallAt, closing) = (nil, nil) }
        if unstoredCallAt == nil { doubtSince = nil }
        (credential, isAwaited) = (new, false)
    }

    // MARK: Is the token dead?

    private var needsRotation: Bool { app.line == .classic && death != nil }
    /// Fetching shows a replacement before our token dies, but WeCom throttles it, so there it is the fallback.
    private var watchesByFetching: Bool { app.line == .stable || app.line == .wecom && failedChecks.count > 0 }
    private var isUnwatched: Bool { app.line == .classic && failedChecks.count > 1 }

    /// Asks for a check out of turn, because the token may come from an old backup or may have been replaced unseen.
    mutating func check(at time: Instant, _ schedule: Schedule) {
        nextCheck = min(nextCheck, max(time, probedAt.map { $0 + schedule.closeWatch } ?? .origin))
        (nextWatch, failedChecks.count) = (max(nextWatch, nextCheck), 0)
    }

    mutating func probed(_ outcome: ProbeOutcome, _ context: inout Context) {
        guard case .probing(let fingerprint, let isReported) = activity else { return }
        let now = context.now
        activity = nil
        guard let credential, credential.fingerprint == fingerprint else { return }
        (probedAt, nextWatch) = (now, context.nextWatch)
        nextCheck = context.situation.isIsolated ? context.nextCloseWatch : .never
        var obstacle: Trouble?
        switch outcome {
        case .alive:
            // No fetch is coming that would clear the trouble of a failed order or check.
            if app.line != .stable, doubtSince == nil, now < renewalTime(context.schedule) { trouble = nil }
        case .dead(let errcode):
            let isExplained = doubtSince != nil || !context.situation.isLeader || credential.expiresAt <= now
            death = isExplained ? .reported : .dead
            if !isExplained {
                earlyDeaths = (earlyDeaths.count + 1, now)
                context.note(.diedEarly(app.id, errcode: errcode))
            } else if doubtSince != nil {
                context.note(.foundDead(app.id))
            }
        case .refused(let refusal):
            // Take the caller's word, unless a rotation would end the previous token while callers still use it.
            let isHarmless = app.line != .classic || now - credential.fetchedAt >= context.schedule.overlap
            if isReported, isHarmless { death = .reported }
            (obstacle, failedChecks.wasRefused) = (refusal.trouble, true)
        case .inconclusive(let trouble):
            // WeCom hands out tokens to addresses from which it refuses every other call.
            if isReported, app.line == .wecom, trouble.contact == .shutOut { death = .reported }
            (obstacle, failedChecks.wasRefused) = (trouble, false)
        }
        failedChecks.count = obstacle == nil ? 0 : failedChecks.count + 1
        if isUnwatched, context.situation.isLeader { trouble = trouble ?? obstacle }
        if isReported { verdict = (now + Schedule.verdictLife, obstacle) }
    }

    // MARK: What callers and operators see

    private func usableCredential(at now: Instant) -> Credential? {
        death == nil && now < credential?.expiresAt ?? .origin ? credential : nil
    }

    /// The answer for callers who have been waiting `since` then; nil if they have to wait on.
    func answer(to reason: RefreshRequest.Reason, since: Instant, _ context: Context) -> RefreshAnswer? {
        guard !isStoringResult else { return nil }
        let (now, isLeader) = (context.now, context.situation.isLeader)
        let (usable, isNew) = (usableCredential(at: now), adoptedAt > since)
        func token(stillValid: Bool = false) -> RefreshAnswer? {
            usable.map { .token($0, time: now, refreshed: isNew, stillValid: stillValid) }
        }
        switch reason {
        case .order:
            if orderDoneAt > since || isNew && usable?.cause == .ordered { return failure(at: now) ?? token() }
            guard isLeader, let usable, usable.cause == .ordered, doubtSince == nil else { return nil }
            let wait = usable.fetchedAt + context.schedule.repairSpacing - now
            return wait > .zero ? .tooSoon(retryAfter: wait) : nil
        case .report(let reported):
            // A token that a follower does not know may be newer than its own.
            if let usable, usable.fingerprint != reported, isLeader || usable.earlier.contains(reported) {
                return token()
            }
            guard isLeader else { return nil }
            if usable != nil {
                guard let verdict, now < verdict.until else { return nil }
                return verdict.trouble.map { .unreachable($0, retryAfter: verdict.until - now) }
                    ?? token(stillValid: true)
            }
            if now < backoff?.until ?? .origin, let failure = failure(at: now) { return failure }
            guard !isBusy, let next = nextFetch(context), next.at > now + Schedule.longestWait else { return nil }
            return .tooSoon(retryAfter: next.at - now)
        }
    }

    private func failure(at now: Instant) -> RefreshAnswer? {
        guard let (until, trouble, reaction) = backoff else { return nil }
        let wait = (until - now).atLeastZero
        return reaction == nil ? .unreachable(trouble, retryAfter: wait) : .refused(trouble, retryAfter: wait)
    }

    /// The token that fetches this app's tickets; nil while it is one that the configuration no longer asks for.
    var tokenForTickets: Token? { credential?.comes(from: app) == true ? credential?.token : nil }

    /// Tells a ticket its app's token, and returns whether that has changed.
    mutating func setOwnersToken(_ token: Token?) -> Bool {
        defer { ownersToken = token }
        return ownersToken != token
    }

    /// Takes over new settings, which may fix what WeChat refused.
    mutating func configure(_ app: CredentialKey) {
        self.app = app
        if backoff?.reaction == .stop { backoff = nil }
    }

    /// The next fetch or, after trouble that the watch can clear, the next check.
    private func nextAttempt(_ context: Context) -> Instant? {
        let isWatched = trouble != nil && usableCredential(at: context.now) != nil && (watchesByFetching || isUnwatched)
        return nextFetch(context).map { min($0.at, isWatched ? max(nextWatch, backoff?.until ?? .origin) : .never) }
    }

    func state(_ context: Context) -> AppState {
        let schedule = context.schedule
        return AppState(
            app: app, credential: credential,
            promisedUntil: death != nil ? .origin : doubtSince.map { $0 + schedule.usableOverlap },
            doubtShowsAt: death != nil ? .origin : doubtSince.map { $0 + schedule.callTimeout } ?? .never,
            trouble: trouble, nextAttempt: nextAttempt(context), rotationsToday: limiter.rotations,
            earlyDeaths: earlyDeaths.count, lastEarlyDeath: earlyDeaths.last, isStopped: backoff?.reaction == .stop,
            isAwaited: isAwaited,
            isOutOfStep: context.situation.isIsolated
                && (needsRotation || isUnwatched && !failedChecks.wasRefused))
    }
}

extension Trouble {
    fileprivate static let lateAnnouncement = Trouble("late-announcement")

    fileprivate var leavesDeadToken: Bool {
        get { self["dead"] != nil }
        set { self["dead"] = newValue ? "yes" : nil }
    }
}
