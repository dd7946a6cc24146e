import Basics

/// Keeps one token or ticket: renews it, checks it, repairs it and writes it to the store, one step at a time.
///
/// A rotating call goes `begin`, WeChat, `store`, when `CallGuard` allows it. If its outcome is unknown, it simply stays
/// open. An open call and the doubt flag are the record's *marks*: either puts the token in doubt, and the leader then
/// fetches another. A *probe* is a harmless call that shows whether a token works. `Duty` says which of this falls to this
/// node, also while the store is away.
struct CredentialKeeper {
    /// Something to do for this credential.
    enum Step {
        /// Repeat a `store` or `finish` that got no reply.
        case close(StoreCommand)
        case put
        case fetch(FetchCause)
        case probe
        /// Ask the last leader for the credential.
        case ask(Member)
        /// Ask a peer what it has.
        case lookUp(Member)
    }

    /// What callers and other nodes are waiting for.
    struct Demand {
        var hasReport = false
        var hasForcedRefresh = false
        /// Whether another node holds a credential that may be newer than ours.
        var needsReconciling = false
    }

    private struct Call {
        var cause: FetchCause
        var kind: CallKind
        var key: CredentialSpec
        var epoch: Epoch
        var startedAt: Instant
        /// Zero if the result will be provisional.
        var version: UInt64?
        /// Nil for a call that needs no announcement.
        var id: OpenCall.ID?
    }

    private indirect enum Activity {
        case announcing(Call)
        case calling(Call)
        case writing(sentAt: Instant, isResult: Bool)
        case probing(Fingerprint, isReported: Bool)
        case asking(Forward)
    }

    /// What we keep of the record as it was last read.
    private struct Stored: Equatable {
        var revision: Record.Revision?
        var lastFailure: FetchFailure?
        var isMarked: Bool
        var isForeign: Bool
    }

    private(set) var app: CredentialSpec
    /// The newest credential this node knows; the store can never take it back to an older one.
    private(set) var credential: Credential?
    /// For a ticket, the token that fetches it.
    var parentToken: Token?
    var demand = Demand()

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
    /// The highest version that a node of this cluster has given out, as far as we know.
    private var highestVersion: UInt64 = 0
    /// The way to the credential while the record is of no use.
    private var inquiry = Inquiry()

    // Doubt and death.
    private var doubtSince: Instant?
    /// When a rotating call of ours ended without being stored; kept here so that erasing the marks cannot hide it.
    private var unstoredCallAt: Instant?
    /// Why the token counts as dead.
    private var death: FetchCause?
    private var earlyDeaths: (count: Int, last: Instant?) = (0, nil)
    private var limiter = RotationLimiter()

    // Calls.
    private var lastFailure: FetchFailure?
    private var failures = 0
    private var backoff: (until: Instant, failure: FetchFailure, reaction: Refusal.Reaction?)?
    private var calledAt: Instant?
    /// When the last call began that brought or confirmed our credential.
    private var fetchedAt: Instant?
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
    private var verdict: (until: Instant, failure: FetchFailure?)?

    init(_ app: CredentialSpec, isAwaited: Bool, jitter: Double) {
        (self.app, self.isAwaited, self.jitter) = (app, isAwaited && app.id.parent == nil, jitter)
    }

    var id: CredentialID { app.id }
    var policy: TokenPolicy { app.tokenType.policy }
    var current: Credential? { credential }
    var dependsOnProbe: Bool { demand.hasReport && !policy.anyAddressMayFetch }

    func plan(_ context: NodeContext) -> (step: Step?, time: Instant) {
        guard let next = nextStep(context) else { return (nil, .never) }
        return (next.step, next.at)
    }

    mutating func startDueStep(_ context: inout NodeContext) {
        if let next = nextStep(context), next.at <= context.now { start(next.step, &context) }
    }

    var callStart: Instant? {
        guard case .calling(let call) = activity else { return nil }
        return call.startedAt
    }

    var isBusy: Bool { activity != nil }
    var hasPendingClose: Bool { closing != nil }
    var isAddressRejectionKnown: Bool {
        stored?.lastFailure?.contact == .addressRejected && backoff?.failure.contact == .addressRejected
    }
    /// A result is served only once the store has had its chance to take it, so that other nodes have it too.
    var isStoringResult: Bool { if case .writing(_, isResult: true) = activity { true } else { false } }

    var isFetching: Bool {
        switch activity {
        case .announcing, .calling: true
        case .writing, .probing, .asking, nil: isStoringResult
        }
    }

    /// Whether WeChat rejects this node's settings for the app's token, above all its AppSecret.
    var isStopped: Bool { backoff?.reaction == .stop }
    var isProvisional: Bool { credential?.isProvisional == true }

    // MARK: What to do next

    func duty(_ context: NodeContext) -> Duty {
        let situation = context.situation
        let ordinary: Duty = situation.isLeader ? .lead : .follow
        guard app.tokenType != .classic else { return ordinary }
        let awaitsLeadersResult = !situation.isLeader && (isProvisional || situation.leaderHasProvisional)
        guard situation.isWithoutStore || awaitsLeadersResult else { return ordinary }
        return situation.canAskLeader && context.now >= inquiry.leaderUnableUntil ? .ask : .standIn
    }

    /// The step that is due first; nil if there is none, or one is under way.
    func nextStep(_ context: NodeContext) -> (step: Step, at: Instant)? {
        guard !isBusy else { return nil }
        var next = pendingWrite(context)
        let now = context.now
        func consider(_ step: Step, at time: Instant) {
            if max(time, now) < max(next?.at ?? .never, now) { next = (step, time) }
        }
        if let fetch = nextFetch(context) { consider(.fetch(fetch.cause), at: fetch.at) }
        // If the repair has to wait, the other nodes must stop vouching for the token.
        if needsRotation, !isProvisional, context.situation.isLeader, stored?.isMarked == false {
            consider(.put, at: nextWrite)
        }
        if let request = nextRequest(context) { consider(.ask(request.node), at: request.at) }
        if let lookup = nextLookup(context) { consider(.lookUp(lookup.peer), at: lookup.at) }
        guard !app.tokenType.isTicket, usableCredential(at: now) != nil else { return next }
        if duty(context).callsWeChat {
            if demand.hasReport { consider(.probe, at: now) }
            consider(.probe, at: nextCheck)
            let canFetch = watchesByFetching && backoff?.until ?? .origin <= nextWatch
            consider(canFetch ? .fetch(.watch) : .probe, at: nextWatch)
        } else if app.tokenType == .classic {
            if context.situation.isIsolated { consider(.probe, at: nextCheck) }
            // Nobody can replace the token, but this node can stop vouching for it.
            if context.situation.isWithoutStore, demand.hasReport {
                consider(.probe, at: probedAt.map { $0 + Schedule.verdictLife } ?? now)
            }
        }
        return next
    }

    private func pendingWrite(_ context: NodeContext) -> (step: Step, at: Instant)? {
        guard let stored, context.situation.isStoreReachable else { return nil }
        if let closing { return (.close(closing), nextWrite) }
        guard !isProvisional else { return nil }
        if unstoredCallAt != nil, !stored.isMarked { return (.put, nextWrite) }
        if context.situation.isLeader {
            return !holdsOurCredential || stored.lastFailure != sharedFailure ? (.put, nextWrite) : nil
        }
        // The leader may be a node that started after the store lost the token.
        guard let behindSince, !stored.isForeign else { return nil }
        return (.put, max(nextWrite, behindSince + Schedule.restoreDelay))
    }

    /// Why and when this node will next ask WeChat for a credential.
    private func nextFetch(_ context: NodeContext) -> (cause: FetchCause, at: Instant)? {
        let duty = duty(context)
        let hasReadRecord = stored != nil
        guard duty == .standIn || duty == .lead && hasReadRecord else { return nil }
        guard app.id.parent == nil || parentToken != nil else { return nil }
        let now = context.now
        let canAnnounce = duty == .lead && closing == nil && context.situation.isStoreReachable
        let announcement = canAnnounce ? max(nextWrite, callGuard.earliestAnnouncement(context)) : .never
        var next: (cause: FetchCause, at: Instant)?
        func consider(_ cause: FetchCause, at wanted: Instant) {
            // An operator may just have fixed what WeChat refused, so an order does not back off.
            var time = cause == .forced ? wanted : max(wanted, backoff?.until ?? .origin)
            if needsAnnouncement(cause) { time = max(time, announcement) }
            // Every call without an answer may cost quota, whichever node made it.
            if cause != .forced, app.tokenType == .classic, unstoredCallAt != nil, failures > Schedule.quickRetries {
                time = max(time, callGuard.openSince + context.schedule.repairSpacing)
            }
            if max(time, now) < max(next?.at ?? .never, now) { next = (cause, time) }
        }
        if demand.hasForcedRefresh, duty == .lead { consider(.forced, at: .origin) }
        consider(now < credential?.expiresAt ?? .origin ? .due : .missing, at: renewalTime(context.schedule))
        if let death { consider(death, at: app.tokenType == .classic ? limiter.nextRepair(isDead: true) : .origin) }
        if doubtSince != nil { consider(.doubt, at: limiter.nextRepair(isDead: false)) }
        if app.tokenType != .classic {
            if demand.needsReconciling || isProvisional && duty == .lead { consider(.reconcile, at: .origin) }
            // The marks stay until the store is back, but a plain call shows what a forced refresh has left.
            if let doubtSince, context.situation.isWithoutStore {
                consider(.reconcile, at: doubtSince + context.situation.maxCallWindow)
            }
        }
        return next
    }

    /// When this node will next ask a peer for a credential that it cannot fetch itself, and which peer.
    private func nextLookup(_ context: NodeContext) -> (peer: Member, at: Instant)? {
        guard context.situation.isWithoutStore else { return nil }
        // Perhaps only this node has lost the store, and the others have replaced the classic token.
        let mayMissRotation = app.tokenType == .classic && context.situation.isIsolated
        let cannotReachWeChat = duty(context) == .standIn && lastFailure?.contact == .failed
        guard mayMissRotation || cannotReachWeChat else { return nil }
        let peers = context.peers
        return peers.isEmpty ? nil : (peers[inquiry.turn % peers.count], inquiry.notBefore)
    }

    /// When this node will next ask the last leader for the credential.
    private func nextRequest(_ context: NodeContext) -> (node: Member, at: Instant)? {
        // A node that stands in only because the leader was unable asks again when that has had time to pass.
        let duty = duty(context)
        guard duty == .ask || duty == .standIn, context.situation.canAskLeader, let leader = context.lastLeader else {
            return nil
        }
        let trusted = trustedCredential(at: context.now)
        let due = trusted.map { context.schedule.dueTime(of: $0, jitter: jitter) } ?? .origin
        return (leader, inquiry.nextRequest(for: trusted, due: due, watch: nextWatch, context.schedule))
    }

    private func renewalTime(_ schedule: Schedule) -> Instant {
        guard let credential, credential.matches(app) else { return .origin }
        let due = schedule.dueTime(of: credential, jitter: jitter)
        guard lastFailure == nil else { return due }
        let calledAt = max(calledAt ?? credential.fetchedAt, credential.fetchedAt)
        // WeChat may keep returning the same value, and WeCom does so to the last second.
        let poll = min(calledAt + schedule.pollPause(for: credential), credential.expiresAt - Schedule.retryPause * 2)
        return max(due, poll, calledAt + Schedule.retryPause)
    }

    /// Only `store` clears the marks, so doubt is resolved under an open call on every line.
    private func needsAnnouncement(_ cause: FetchCause) -> Bool { cause == .doubt || kind(for: cause)?.rotates == true }

    private func kind(for cause: FetchCause) -> CallKind? {
        switch app.tokenType {
        case .classic: .classic
        case .stable: cause == .forced ? .stableForced : .stable
        case .wecom: .wecom
        case .ticket(let type): parentToken.map { .ticket(type, with: $0) }
        }
    }

    /// Starts a step that `nextStep` returned.
    mutating func start(_ step: Step, _ context: inout NodeContext) {
        switch step {
        case .close(let command): write(command, &context)
        case .put: write(put(&context), &context)
        case .fetch(let cause): fetch(because: cause, &context)
        case .probe:
            guard let credential else { return }
            activity = .probing(credential.fingerprint, isReported: demand.hasReport)
            context.actions.append(
                .probe(Action.Probe(credentialID: id, token: credential.token, deadline: context.callDeadline))
            )
        case .ask(let leader):
            activity = .asking(forward(RefreshRequest(credentialID: app.id, reason: .renewal), to: leader, &context))
        case .lookUp(let peer): lookUp(at: peer, &context)
        }
    }

    // MARK: A call, from announcement to store

    private mutating func fetch(because cause: FetchCause, _ context: inout NodeContext) {
        guard let kind = kind(for: cause) else { return }
        let epoch = context.situation.term ?? 0
        let version = duty(context) == .lead ? nextVersion(context) : nil
        var call = Call(cause: cause, kind: kind, key: app, epoch: epoch, startedAt: context.now, version: version)
        guard needsAnnouncement(cause) else { return make(call, &context) }
        let open = OpenCall(id: context.newCallID(), window: context.schedule.callWindow)
        call.id = open.id
        activity = .announcing(call)
        context.send(
            .begin(
                StoreCommand.Begin(
                    app.id,
                    call: open,
                    expected: callGuard.revision,
                    holder: context.incarnation,
                    epoch: epoch,
                    isInDoubt: doubtSince != nil
                )
            )
        )
    }

    /// Makes the call if `begin` succeeded in time; `reply` is nil if none came.
    private mutating func announced(_ call: Call, _ reply: StoreReply?, _ context: inout NodeContext) {
        guard let reply else { return lastFailure = FetchFailure(.lateAnnouncement) }
        guard let id = call.id, callGuard.revision?.call == id else { return }
        guard reply.isReplicated else { return ended(call, .notSent(FetchFailure(.notReplicated)), &context) }
        if callGuard.allowsCall(announcedAt: call.startedAt, context) { return make(call, &context) }
        lastFailure = FetchFailure(.lateAnnouncement)
        close(.finish(StoreCommand.Finish(app.id, callID: id)), &context)
    }

    private mutating func make(_ call: Call, _ context: inout NodeContext) {
        activity = .calling(call)
        context.actions.append(.call(Action.Call(credentialID: id, kind: call.kind, deadline: context.callDeadline)))
    }

    mutating func called(_ outcome: CallOutcome, _ context: inout NodeContext) {
        if case .calling(let call) = activity { ended(call, outcome, &context) }
    }

    private mutating func ended(_ call: Call, _ outcome: CallOutcome, _ context: inout NodeContext) {
        (activity, calledAt, isAwaited) = (nil, call.startedAt, false)
        if call.kind == kind(for: .forced) { orderDoneAt = context.now }
        switch outcome {
        case .issued(let token, let life): received(token, life: life, from: call, &context)
        case .refused(let refusal): failed(call, refusal.failure, refusal.reaction, mayHaveRotated: false, &context)
        case .notSent(let failure): failed(call, failure, nil, mayHaveRotated: false, &context)
        case .unknown(let failure, let isLate):
            failed(call, failure, nil, mayHaveRotated: call.kind.rotates, &context)
            // If we were frozen meanwhile, only a request that left late can have crossed our successor's.
            let end = min(context.now, isLate ? .never : call.startedAt + context.schedule.callTimeout)
            if call.kind.rotates, credential?.fetchedAt ?? .origin < end { rememberUnstored(call, at: end) }
        }
    }

    private mutating func received(_ token: Token, life: Duration, from call: Call, _ context: inout NodeContext) {
        let (now, old) = (context.now, credential)
        let new = makeCredential(for: token, life: life, from: call, context)
        (lastFailure, failures, backoff) = (nil, 0, nil)
        (nextWatch, nextCheck) = (context.nextWatch, .never)
        // A result that we do not take shows nothing about the credential that we keep.
        defer { if credential?.token == token { fetchedAt = call.startedAt } }
        if let old, old.token == token {
            if death != nil { (death, verdict) = (nil, (now + Schedule.verdictLife, nil)) }
            let isNews = (new.expiresAt - old.expiresAt).isAbove(Schedule.expiryTolerance) || old.expiresAt <= now
            let settlesSomething = call.id != nil || call.cause == .reconcile
            guard isNews || !old.matches(call.key) || app.tokenType.isTicket || settlesSomething else { return }
        } else {
            if new.cause == .dead, death == nil { context.note(.diedEarly(app.id, errcode: nil)) }
            context.note(.fetched(app.id, new, took: now - call.startedAt))
        }
        if isNewest(new, from: call) { adopt(new, context) }
        guard let id = call.id else {
            if !isProvisional, !new.isProvisional { write(put(&context), isResult: true, &context) }
            return
        }
        if call.kind.rotates { rememberUnstored(call, at: now) }
        close(
            .store(StoreCommand.Store(app.id, callID: id, credential: new.shifted(by: context.storeOffset))),
            &context
        )
    }

    /// Whether the result of our own call is newer than the credential that we have.
    private func isNewest(_ result: Credential, from call: Call) -> Bool {
        guard let credential else { return true }
        guard result.isProvisional || credential.isProvisional else { return result.outranks(credential) }
        // There are no versions to compare, and what reached us during the call may be newer.
        return adoptedAt <= call.startedAt || result.token == credential.token
    }

    private func makeCredential(for token: Token, life: Duration, from call: Call, _ context: NodeContext) -> Credential
    {
        var new = Credential(
            version: call.version,
            epoch: call.epoch,
            token: token,
            fingerprint: context.fingerprint(token),
            earlier: [],
            life: life,
            fetchedAt: call.startedAt,
            expiresAt: call.startedAt + life,
            tokenType: call.key.tokenType,
            account: call.key.account,
            cause: call.cause
        )
        // WeChat says 7200 s of a ticket of any age, so only seeing it replace another tells how old it is.
        if app.tokenType.isTicket { new.expiresAt = call.startedAt + context.schedule.trust(in: new) }
        guard let old = credential, old.account == new.account else { return new }
        let isSame = old.token == token
        new.earlier = isSame ? old.earlier : [old.fingerprint] + old.earlier.prefix(Schedule.earlierTokens - 1)
        if app.tokenType.isTicket, old.matches(call.key) {
            new.expiresAt = max(new.expiresAt, isSame ? old.expiresAt : old.fetchedAt + life)
        }
        if call.cause == .watch, !isSame {
            let isEarly = old.expiresAt - context.now > context.schedule.overlap + Schedule.clockTolerance
            new.cause = isEarly && doubtSince == nil && new.outranks(old) ? .dead : .due
        }
        return new
    }

    /// - Parameter reaction: nil if WeChat did not answer.
    private mutating func failed(
        _ call: Call,
        _ failure: FetchFailure,
        _ reaction: Refusal.Reaction?,
        mayHaveRotated: Bool,
        _ context: inout NodeContext
    ) {
        failures += 1
        // `force_refresh` has a quota of its own, which must not hold up ordinary renewals.
        let reaction = call.kind == .stableForced ? reaction.map { _ in .backOff } : reaction
        let pause = context.schedule.pause(after: reaction ?? .backOff, failures: failures, jitter: jitter)
        // A second call without an answer may have ended the token that we serve.
        if mayHaveRotated, unstoredCallAt != nil { nextCheck = context.now + Schedule.lateness }
        var failure = failure
        if let reaction, reaction != .backOff, let storeTime = context.storeTime(at: context.now) {
            failure.retryAt = Instant(.seconds(storeTime.sinceOrigin.wholeSeconds)) + pause
        }
        lastFailure = failure
        backoff = (context.now + pause, failure, reaction)
        context.note(
            .fetchFailed(
                Notice.FailedFetch(
                    credentialID: app.id,
                    cause: call.cause,
                    failure: failure,
                    mayHaveRotated: mayHaveRotated,
                    failureCount: failures,
                    retryAfter: pause
                )
            )
        )
        if mayHaveRotated {
            limiter.count(call.cause, at: context.now)
        } else if let id = call.id {
            close(.finish(StoreCommand.Finish(app.id, callID: id)), &context)
        }
    }

    private mutating func rememberUnstored(_ call: Call, at end: Instant) {
        (unstoredCallAt, doubtSince) = (end, doubtSince ?? call.startedAt)
    }

    private mutating func close(_ command: StoreCommand, _ context: inout NodeContext) {
        closing = command
        write(command, isResult: true, &context)
    }

    // MARK: The record

    private var holdsOurCredential: Bool {
        let storedVersion = stored?.revision?.version ?? 0
        let ourVersion = credential?.version ?? 0
        return storedVersion == ourVersion && stored?.isForeign == false && !isProvisional
    }

    /// The last failure as the record should have it: with the verdict, so that no node vouches for a dead token.
    private var sharedFailure: FetchFailure? {
        var shared = lastFailure
        shared?.isTokenDead = death != nil
        return shared
    }

    private func nextVersion(_ context: NodeContext) -> UInt64 {
        let storeTime = UInt64(clamping: (context.now + context.storeOffset).sinceOrigin.milliseconds)
        let previous = max(credential?.version ?? 0, highestVersion)
        return max(storeTime, previous + 1)
    }

    private func put(_ context: inout NodeContext) -> StoreCommand {
        .put(
            StoreCommand.Put(
                app.id,
                credential: credential?.shifted(by: context.storeOffset),
                lastFailure: sharedFailure,
                expectedVersion: stored?.revision?.version ?? 0,
                placeholder: .placeholder(context.newCallID(), window: context.situation.maxCallWindow),
                isInDoubt: (doubtSince != nil || needsRotation) && stored?.isMarked == false
            )
        )
    }

    private mutating func write(_ command: StoreCommand, isResult: Bool = false, _ context: inout NodeContext) {
        activity = .writing(sentAt: context.now, isResult: isResult)
        context.send(command)
    }

    /// Takes in the reply to a write; nil if there was none.
    mutating func replied(to command: StoreCommand, _ reply: StoreReply?, _ context: inout NodeContext) {
        let finished = activity
        (activity, wroteAt, nextWrite) = (nil, context.now, max(nextWrite, context.now + Schedule.retryPause))
        let record = reply?.records.first ?? nil
        switch finished {
        case .announcing(let call):
            if let reply { observe(record, storeTime: reply.time, sentAt: call.startedAt, context) }
            announced(call, reply, &context)
        case .writing(let sentAt, _):
            guard let reply else { return }
            if command == closing { closing = nil }
            if case .store(let store) = command {
                if record?.credential?.token == store.credential.token {
                    unstoredCallAt = nil
                } else {
                    context.note(.storedLate(app.id))
                }
            }
            let wasBehind = behindSince != nil
            observe(record, storeTime: reply.time, sentAt: sentAt, context)
            if case .put = command, wasBehind, holdsOurCredential { context.note(.restored(app.id)) }
        case .calling, .probing, .asking, nil: break
        }
    }

    /// Takes in the record as a tick read it, unless a write of ours may have overtaken that tick.
    /// - Returns: whether anything changed.
    mutating func read(_ reading: RecordReading, _ context: NodeContext) -> Bool {
        switch activity {
        case .announcing, .writing: false
        case .calling, .probing, .asking, nil:
            reading.sentAt >= wroteAt
                && observe(reading.record, storeTime: reading.storeTime, sentAt: reading.sentAt, context)
        }
    }

    @discardableResult
    private mutating func observe(
        _ record: Record?,
        storeTime: Instant,
        sentAt: Instant,
        _ context: NodeContext
    ) -> Bool {
        let (old, before) = (stored, (behindSince, doubtSince, lastFailure, death))
        stored = Stored(
            revision: record?.revision,
            lastFailure: record?.lastFailure,
            isMarked: record?.isMarked == true,
            isForeign: record?.isForeign == true
        )
        callGuard.observe(record, at: context.now)

        var isAdopted = false
        if let ours = credential, ours.isProvisional {
            let theirs = record?.credential?.localized(senderTime: storeTime, sentAt: sentAt)
            highestVersion = max(highestVersion, theirs?.version ?? 0)
            guard let theirs, canReplace(provisional: ours, with: theirs, context) else {
                let hasNews = stored != old
                if hasNews { inquiry.isUrgent = true }
                return hasNews
            }
            adopt(theirs, context)
            isAdopted = true
        } else if let theirs = record?.credential {
            // After the store's clock was set back, two nodes can give out the same version; the store decides.
            let isTie = theirs.version == credential?.version && theirs.token != credential?.token
            // We may have read this version while that clock was far ahead, and taken it for expired.
            let isMisread =
                theirs.version == credential?.version && credential?.expiresAt ?? .never <= context.now
                && theirs.expiresAt > storeTime + Schedule.clockTolerance
            isAdopted = isTie || isMisread || theirs.outranks(credential)
            if isAdopted {
                adopt(theirs.localized(senderTime: storeTime, sentAt: sentAt), context)
            } else if let ours = credential, ours.version == theirs.version, context.situation.isLeader, !isBusy {
                // After a jump of the store's clock the stored times would mislead a new node.
                // A higher version has them written again.
                let error = theirs.expiresAt - (ours.expiresAt + context.storeOffset)
                if error.isAbove(Schedule.clockTolerance), record?.isMarked == false { credential?.version? += 1 }
            }
        }
        behindSince = holdsOurCredential || credential == nil ? nil : behindSince ?? context.now
        if let record, record.isMarked {
            doubtSince = doubtSince ?? sentAt
        } else if record != nil, holdsOurCredential, unstoredCallAt == nil {
            doubtSince = nil
        }
        let followsRecord = !isOfAnotherAccount && (old == nil || !context.situation.isLeader)
        if let record, holdsOurCredential, followsRecord { lastFailure = record.lastFailure }
        if lastFailure != nil { isAwaited = false }
        // Whether the token works is for the leader to say.
        if old == nil || !context.situation.isLeader && !context.situation.isIsolated {
            death = holdsOurCredential && record?.lastFailure?.isTokenDead == true ? .reported : nil
        }
        return isAdopted || stored != old || (behindSince, doubtSince, lastFailure, death) != before
    }

    /// Whether a record may replace a provisional credential, although it may date from before the outage.
    private func canReplace(provisional ours: Credential, with theirs: Credential, _ context: NodeContext) -> Bool {
        guard ours.matches(app), context.now < ours.expiresAt else { return context.now < theirs.expiresAt }
        // The leader fetches again. For the others, the very same value needs no comparing.
        let livesAsLong = theirs.expiresAt + Schedule.expiryTolerance >= ours.expiresAt
        return !context.situation.isLeader && theirs.token == ours.token && livesAsLong
    }

    private mutating func adopt(_ new: Credential, _ context: NodeContext) {
        let now = context.now
        // Every node counts what it sees, so that moving the lease does not reset the limits.
        limiter.space(after: new, context.schedule, at: now)
        if new.token != credential?.token {
            limiter.count(new.cause, at: now)
            if new.cause == .dead, death != .dead { earlyDeaths = (earlyDeaths.count + 1, new.fetchedAt) }
            (adoptedAt, death, verdict, failedChecks.count) = (now, nil, nil, 0)
            (lastFailure, failures, backoff, nextWatch) = (nil, 0, nil, context.nextWatch)
        }
        // A token fetched after our call ended supersedes it, and storing ours now would only raise doubt.
        if let end = unstoredCallAt, new.fetchedAt >= end { (unstoredCallAt, closing) = (nil, nil) }
        if unstoredCallAt == nil { doubtSince = nil }
        (credential, isAwaited) = (new, false)
        highestVersion = max(highestVersion, Record.version(holding: new))
        if new.isProvisional { behindSince = nil }
    }

    // MARK: Asking another node

    /// Sends a request about this credential to another node.
    @discardableResult
    func forward(_ request: RefreshRequest, to node: Member, _ context: inout NodeContext) -> Forward {
        var request = request
        if app.tokenType != .classic { request.held = ownCredential?.fingerprint }
        if duty(context) == .ask, request.reason != .forced { context.awaitLeader() }
        return context.forward(request, to: node)
    }

    /// Nothing waits for the answer, so a dead peer cannot take the places that renewals need.
    private mutating func lookUp(at peer: Member, _ context: inout NodeContext) {
        forward(RefreshRequest(credentialID: app.id, reason: .lookup), to: peer, &context)
        let pause = app.tokenType == .classic ? context.schedule.closeWatch : Schedule.lookupPause
        inquiry.turn += 1
        inquiry.notBefore = context.now + max(pause, context.checkRound)
    }

    /// Takes in another node's answer to a request of ours or of a caller; nil if there was none.
    mutating func forwarded(_ forward: Forward, _ answer: RefreshAnswer?, _ context: NodeContext) {
        if case .asking(forward) = activity {
            activity = nil
            inquiry.notBefore = context.now + Schedule.retryPause
        }
        if forward.request.reason == .lookup {
            inquiry.unansweredTurns = answer == nil ? inquiry.unansweredTurns + 1 : 0
        }
        let reliesOnLeader = duty(context) == .ask && forward.request.reason != .forced
        if case .token(let grant) = answer {
            learn(grant.credential.localized(senderTime: grant.time, sentAt: forward.sentAt), from: forward, context)
        }
        if reliesOnLeader, forward.request.reason != .lookup, let answer {
            heardFromLeader(answer, to: forward.request, context)
        }
    }

    /// Does with the last leader's answer what a follower otherwise does with the record.
    private mutating func heardFromLeader(_ answer: RefreshAnswer, to request: RefreshRequest, _ context: NodeContext) {
        let now = context.now
        switch answer {
        case .token(let grant) where grant.credential.matches(app):
            guard credential?.token == grant.credential.token else { return }
            takeLeadersVerdict(nil, context)
        case .token, .unknownApp:
            inquiry.leaderUnableUntil = now + Schedule.answerWait
        case .unreachable(_, let wait) where answer.showsInability:
            inquiry.leaderUnableUntil = now + max(wait, Schedule.answerWait)
        case .refused(let cause, _), .unreachable(let cause, _):
            // A report may also fail because WeChat refuses to check, so only a renewal tells how the token stands.
            guard request.reason == .renewal else { return inquiry.isUrgent = true }
            takeLeadersVerdict(cause, context)
        case .tooSoon, .noLeader, .timedOut, .tooManyWaiting: break
        }
    }

    /// - Parameter failure: why the leader's last call failed; nil if it did not.
    private mutating func takeLeadersVerdict(_ failure: FetchFailure?, _ context: NodeContext) {
        lastFailure = failure
        death = failure?.isTokenDead == true ? .reported : nil
        isAwaited = false
        nextWatch = context.nextWatch
        inquiry.answered(at: context.now)
        // Without a credential to go by, we would ask four times a second for as long as the trouble lasts.
        let pause = max(Schedule.answerWait, context.checkRound)
        if trustedCredential(at: context.now) == nil { inquiry.notBefore = context.now + pause }
    }

    private func trustedCredential(at now: Instant) -> Credential? {
        doubtSince == nil ? usableCredential(at: now) : nil
    }

    /// Takes in a credential that another node sent, unless ours is or may be newer.
    private mutating func learn(_ theirs: Credential, from forward: Forward, _ context: NodeContext) {
        if theirs.isProvisional || isProvisional {
            // See `RefreshRequest.held`.
            let isComparable = app.tokenType != .classic && forward.request.held == ownCredential?.fingerprint
            // A peer may know less about a ticket's life than we do.
            let addsNothing = forward.request.reason == .lookup && !isNews(theirs)
            if isComparable, !addsNothing, theirs.matches(app) { adopt(theirs, context) }
        } else if theirs.outranks(credential) {
            adopt(theirs, context)
        }
    }

    private func isNews(_ theirs: Credential) -> Bool {
        guard let credential, credential.token == theirs.token else { return true }
        return theirs.expiresAt > credential.expiresAt
    }

    /// Whether the node that sent `request`, which has waited `since` then, may hold a newer credential than ours.
    func mayBeBehind(_ request: RefreshRequest, since: Instant) -> Bool {
        guard let held = request.held, app.tokenType != .classic else { return false }
        let isKnown = credential?.fingerprint == held || credential?.earlier.contains(held) == true
        let hasAskedWeChat = fetchedAt.map { $0 >= since } ?? false
        return !isKnown && !hasAskedWeChat
    }

    // MARK: Is the token dead?

    private var needsRotation: Bool { app.tokenType == .classic && death != nil }
    /// Fetching shows a replacement before our token dies, but WeCom throttles it, so there it is the fallback.
    private var watchesByFetching: Bool {
        app.tokenType == .stable || app.tokenType == .wecom && failedChecks.count > 0
    }
    private var isUnwatched: Bool { app.tokenType == .classic && failedChecks.count > 1 }

    /// Asks for a check out of turn, because the token may come from an old backup or may have been replaced unseen.
    mutating func check(at time: Instant, _ schedule: Schedule) {
        nextCheck = min(nextCheck, max(time, probedAt.map { $0 + schedule.closeWatch } ?? .origin))
        (nextWatch, failedChecks.count) = (max(nextWatch, nextCheck), 0)
        guard app.tokenType == .classic else { return }
        inquiry.notBefore = time
        inquiry.unansweredTurns = 0
    }

    mutating func probed(_ outcome: ProbeOutcome, _ context: inout NodeContext) {
        guard case .probing(let fingerprint, let isReported) = activity else { return }
        let now = context.now
        activity = nil
        guard let credential, credential.fingerprint == fingerprint else { return }
        (probedAt, nextWatch) = (now, context.nextWatch)
        nextCheck = context.situation.isIsolated && app.tokenType == .classic ? context.nextCloseWatch : .never
        var obstacle: FetchFailure?
        switch outcome {
        case .alive:
            // No fetch is coming that would clear the trouble of a failed order or check.
            if app.tokenType != .stable, doubtSince == nil, now < renewalTime(context.schedule) { lastFailure = nil }
        case .dead(let errcode):
            // Without the store, a node cannot know whether another one has replaced the token.
            let isInformed = duty(context) == .lead && !credential.isProvisional
            let isExplained = doubtSince != nil || !isInformed || credential.expiresAt <= now
            death = isExplained ? .reported : .dead
            if !isExplained {
                earlyDeaths = (earlyDeaths.count + 1, now)
                context.note(.diedEarly(app.id, errcode: errcode))
            } else if doubtSince != nil {
                context.note(.foundDead(app.id))
            }
        case .refused(let refusal):
            // Take the caller's word, unless a rotation would end the previous token while callers still use it.
            let isHarmless = app.tokenType != .classic || now - credential.fetchedAt >= context.schedule.overlap
            if isReported, isHarmless, duty(context).callsWeChat { death = .reported }
            (obstacle, failedChecks.wasRefused) = (refusal.failure, true)
        case .inconclusive(let failure):
            // WeCom hands out tokens to addresses from which it refuses every other call.
            if isReported, app.tokenType == .wecom, failure.contact == .addressRejected { death = .reported }
            (obstacle, failedChecks.wasRefused) = (failure, false)
        }
        failedChecks.count = obstacle == nil ? 0 : failedChecks.count + 1
        if isUnwatched, context.situation.isLeader { lastFailure = lastFailure ?? obstacle }
        if isReported { verdict = (now + Schedule.verdictLife, obstacle) }
    }

    // MARK: What callers and operators see

    /// The credential, unless it belongs to another account than the one that is configured now.
    ///
    /// Such a one is kept only so that this node does not fight over the record with nodes that are configured otherwise.
    private var ownCredential: Credential? { credential?.account == app.account ? credential : nil }
    private var isOfAnotherAccount: Bool { credential != nil && ownCredential == nil }

    private func usableCredential(at now: Instant) -> Credential? {
        guard let ownCredential, death == nil, now < ownCredential.expiresAt else { return nil }
        return ownCredential
    }

    /// Whether this node will find the answer itself, so that the request is not for another node.
    func takesCare(of request: RefreshRequest, _ context: NodeContext) -> Bool {
        // A former leader finishes its call first, or its successor would carry out the same order again.
        if isFetching { return true }
        return request.reason == .forced ? context.situation.isLeader : duty(context).callsWeChat
    }

    /// The answer for callers who have been waiting `since` then; nil if they have to wait on.
    func answer(to request: RefreshRequest, since: Instant, _ context: NodeContext) -> RefreshAnswer? {
        guard !isStoringResult else { return nil }
        let now = context.now
        let callsWeChat = duty(context).callsWeChat
        // A ticket cannot be fetched without its app's token, which the node that asks may have.
        if callsWeChat, app.id.parent != nil, parentToken == nil { return .unknownApp }
        if mayBeBehind(request, since: since) { return callsWeChat ? currentFailure(at: now) : nil }
        let (usable, isNew) = (usableCredential(at: now), adoptedAt > since)
        func token(stillValid: Bool = false) -> RefreshAnswer? {
            usable.map {
                .token(RefreshAnswer.Grant(credential: $0, time: now, isRefreshed: isNew, isStillValid: stillValid))
            }
        }
        switch request.reason {
        case .lookup:
            return doubtSince == nil ? token() ?? .noLeader : .noLeader
        case .renewal:
            guard callsWeChat else { return nil }
            if let usable, usable.fingerprint != request.held { return token() }
            if isFetching { return nil }
            guard lastFailure != nil else { return token() }
            return failure(at: now, isDead: death != nil) ?? token()
        case .forced:
            if orderDoneAt > since || isNew && usable?.cause == .forced { return failure(at: now) ?? token() }
            guard context.situation.isLeader, let usable, usable.cause == .forced, doubtSince == nil else {
                return nil
            }
            let wait = usable.fetchedAt + context.schedule.repairSpacing - now
            return wait > .zero ? .tooSoon(retryAfter: wait) : nil
        case .report(let reported):
            // A token that a follower does not know may be newer than its own.
            if let usable, usable.fingerprint != reported, callsWeChat || usable.earlier.contains(reported) {
                return token()
            }
            guard callsWeChat else { return nil }
            if usable != nil {
                guard let verdict, now < verdict.until else { return nil }
                return verdict.failure.map { .unreachable($0, retryAfter: verdict.until - now) }
                    ?? token(stillValid: true)
            }
            if let failure = currentFailure(at: now) { return failure }
            guard !isBusy, let next = nextFetch(context), next.at > now + Schedule.maxRefreshWait else { return nil }
            return .tooSoon(retryAfter: next.at - now)
        }
    }

    /// Why the last call failed, until it is time for the next.
    private func currentFailure(at now: Instant) -> RefreshAnswer? {
        guard let backoff, now < backoff.until else { return nil }
        return failure(at: now)
    }

    /// - Parameter isDead: tells the node that asks to stop vouching for its token.
    private func failure(at now: Instant, isDead: Bool = false) -> RefreshAnswer? {
        guard let (until, cause, reaction) = backoff else { return nil }
        var failure = cause
        failure.isTokenDead = isDead
        let wait = (until - now).atLeastZero
        return reaction == nil ? .unreachable(failure, retryAfter: wait) : .refused(failure, retryAfter: wait)
    }

    /// The token that fetches this app's tickets; nil while it is one that the configuration no longer asks for.
    var tokenForTickets: Token? { credential?.matches(app) == true ? credential?.token : nil }

    /// Takes over new settings, which may fix what WeChat refused.
    mutating func configure(_ app: CredentialSpec) {
        if app.account != self.app.account {
            // What was true of the previous account says nothing about this one.
            lastFailure = nil
            failures = 0
            backoff = nil
        }
        self.app = app
        if isStopped { backoff = nil }
    }

    /// The next fetch or, after trouble that the watch can clear, the next check.
    private func nextAttempt(_ context: NodeContext) -> Instant? {
        let isWatched =
            lastFailure != nil && usableCredential(at: context.now) != nil && (watchesByFetching || isUnwatched)
        return nextFetch(context).map { min($0.at, isWatched ? max(nextWatch, backoff?.until ?? .origin) : .never) }
    }

    /// Whether callers should go to other nodes because of this classic token.
    private func isOutOfStep(_ context: NodeContext) -> Bool {
        guard context.situation.isIsolated else { return false }
        if isUnwatched, !failedChecks.wasRefused { return true }
        // A dead token alone is no reason, since without the store every node may have it. But if several peers are all
        // silent, it is most likely this node that is cut off, and they have a new one.
        return needsRotation && inquiry.unansweredTurns >= context.peers.count && context.peers.count > 1
    }

    func state(_ context: NodeContext) -> CredentialState {
        let schedule = context.schedule
        let doubt = doubtSince.map {
            CredentialState.Trust.inDoubt(
                promisedUntil: $0 + schedule.usableOverlap,
                shownAt: $0 + schedule.callTimeout
            )
        }
        return CredentialState(
            spec: app,
            credential: ownCredential,
            isOfAnotherAccount: isOfAnotherAccount,
            trust: death != nil ? .dead : doubt ?? .trusted,
            lastFailure: lastFailure,
            nextAttempt: nextAttempt(context) ?? lastFailure?.retryAt.map { $0 - context.storeOffset },
            rotationsToday: limiter.rotations,
            earlyDeaths: earlyDeaths.count,
            lastEarlyDeath: earlyDeaths.last,
            isStopped: isStopped,
            isAwaited: isAwaited,
            isWithoutStore: context.situation.isWithoutStore,
            isWithheld: context.situation.isIsolated && needsRotation,
            isOutOfStep: isOutOfStep(context)
        )
    }
}
