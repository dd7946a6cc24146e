import Basics

/// Everything that one node decides, behind one gate: `handle(_:at:)` takes an event and returns actions.
///
/// It ticks, follows the store's changes, and gives each credential its turn. `Lease` decides who leads, `AppToken` what
/// to do for a credential, and `Waiters` who gets which answer. There is no I/O and no clock here, so the server and the
/// simulation run the same code.
package struct Node: Sendable {
    /// The node's part of the snapshot, after the last event.
    package private(set) var state: NodeState

    private var context: Context
    private var lease = Lease()
    private var handover = SecretHandover()

    // Credentials by name. Those from `appCount` on are no longer configured, and only finish what they began.
    private var tokens: [AppToken] = []
    private var waiters: [Waiters] = []
    private var indices: [AppID: Int] = [:]
    private var appCount = 0
    private var busyCount = 0
    private var steps = TimerQueue(count: 0)
    private var waiterTimers = TimerQueue(count: 0)

    // Ticks and releases go out one at a time.
    private var tickSentAt: Instant?
    private var nextTick = Instant.origin
    private var hasSaidGoodbye = false
    private var ticksFailSince: Instant?
    private var nextLeaderRetry = Instant.origin
    private var server: UInt64?
    private var writeRefusal: (refusal: StoreRefusal, until: Instant)?
    private var cursor: UInt64?
    private var unread = TimerQueue(count: 0)
    private var sweep = (index: 0, at: Instant.origin)
    /// The situation that the current plans were made for.
    private var planned: Context.Situation

    /// A node that starts with its first event.
    /// - Parameters:
    ///   - me: its name, incarnation and address.
    ///   - apps: the apps to keep, each once.
    ///   - schedule: its times and limits.
    ///   - seed: random, and different for every start; call ids are drawn from it.
    ///   - fingerprint: the same function on every node of a cluster.
    package init(
        me: Member,
        apps: [App],
        schedule: Schedule,
        seed: UInt64,
        fingerprint: @escaping @Sendable (Token) -> Fingerprint
    ) {
        state = NodeState(me: me)
        state.me.callWindow = schedule.callWindow
        planned = Context.Situation(longestCallWindow: schedule.callWindow)
        context = Context(
            schedule: schedule,
            incarnation: me.incarnation,
            fingerprint: fingerprint,
            random: SplitMix64(seed: seed),
            situation: planned
        )
        configure(apps)
    }

    /// A whole snapshot, which `state` and the `publish` actions then keep up to date.
    package var snapshot: Snapshot { Snapshot(node: state, apps: tokens.prefix(appCount).map { $0.state(context) }) }

    /// When to send `woke` if nothing else happens; `.never` while only replies are awaited.
    package var nextWakeUp: Instant {
        let step = busyCount < Schedule.mostCalls ? steps.earliest : .never
        let tick = tickSentAt == nil ? nextTick : .never
        let endOfPatience = context.situation.canAskLeader ? context.unansweredSince + Schedule.answerWait : .never
        return min(step, waiterTimers.earliest, tick, endOfPatience)
    }

    /// Whether, after `leave`, the node has tried once to release the lease and has closed its calls; may never hold.
    package var hasLeft: Bool {
        hasSaidGoodbye && busyCount == 0 && !tokens.prefix(appCount).contains(where: \.hasPendingClose)
    }

    /// What the store's clock reads at `now`; nil before its first answer.
    package func storeTime(at now: Instant) -> Instant? { cursor == nil ? nil : now + context.storeOffset }

    /// Takes in an event at `now`, which must never go backwards, and returns what to do.
    package mutating func handle(_ event: Event, at now: Instant) -> [Action] {
        context.now = now
        updateSituation()
        apply(event)
        while let index = waiterTimers.pop(at: now) { settle(index) }
        while busyCount < Schedule.mostCalls, let index = steps.pop(at: now) {
            update(index) { token, context in
                if let next = token.nextStep(context), next.at <= now { token.start(next.step, &context) }
            }
        }
        if tickSentAt == nil, nextTick <= now { tick() }
        state.lastEventAt = now
        defer { context.actions = [] }
        return context.actions
    }

    private mutating func apply(_ event: Event) {
        switch event {
        case .woke: break
        case .hinted: nextTick = context.now
        case .replied(let command, let result): replied(to: command, result)
        case .called(let app, let outcome):
            noteContact(outcome.contact, for: app)
            // Before the callers hear of the refusal, so that their requests follow the lease instead.
            if case .refused(let refusal) = outcome, refusal.reaction == .stop { handOver(ifOthersDifferIn: app) }
            update(indices[app]) { $0.called(outcome, &$1) }
        case .probed(let app, let outcome):
            // WeCom refuses probes from addresses that may fetch tokens, so a routine check is no reason to resign.
            let isReported = indices[app].map { tokens[$0].demand.hasReport && tokens[$0].app.line != .wecom } == true
            if outcome.contact != .addressRejected || isReported { noteContact(outcome.contact, for: app) }
            update(indices[app]) { $0.probed(outcome, &$1) }
        case .forwarded(let forward, let answer): forwarded(forward, answer)
        case .asked(let waiter, let request, let isForwarded):
            context.waiterCount += 1
            let isAllowed = !request.app.isTicket || request.reason.isBetweenNodes
            guard let index = indices[request.app], index < appCount, isAllowed else {
                return context.answer(waiter, .unknownApp)
            }
            waiters[index].add(waiter, request, isForwarded: isForwarded, &context)
            settle(index)
        case .configured(let apps):
            configure(apps)
            settleAll()
        case .compared(let comparison):
            state.comparison = comparison
            handover.otherSecrets = comparison.otherSecrets
        case .stepDown: resign(.ordered)
        case .leave:
            state.isDraining = true
            resign(.leaving)
        }
    }

    // MARK: Credentials

    private mutating func update(_ index: Int?, _ change: (inout AppToken, inout Context) -> Void) {
        guard let index else { return }
        if tokens[index].isBusy { busyCount -= 1 }
        change(&tokens[index], &context)
        if tokens[index].isBusy { busyCount += 1 }
        settle(index)
    }

    /// Publishes a credential's state, answers its callers and schedules its next step.
    private mutating func settle(_ index: Int, publishes: Bool = true) {
        guard index < appCount else { return }
        if publishes, !tokens[index].isStoringResult {
            context.actions.append(.publish(index: index, tokens[index].state(context)))
        }
        if !waiters[index].isEmpty { waiters[index].advance(with: tokens[index], lease: lease, &context) }
        tokens[index].demand = waiters[index].demand(on: tokens[index])

        let next = tokens[index].nextStep(context)?.at ?? .never
        // What callers are waiting for goes ahead of routine work, as soon as it is due.
        let isUrgent = !waiters[index].isEmpty
        steps.set(index, to: isUrgent && next <= context.now ? .origin - Schedule.day : next)
        waiterTimers.set(index, to: min(waiters[index].nextWakeUp, isUrgent && next > context.now ? next : .never))

        // Tickets sort right behind their app.
        var ticket = index + 1
        while ticket < appCount, tokens[ticket].app.owner == tokens[index].app.id {
            if tokens[ticket].setOwnersToken(tokens[index].tokenForTickets) { settle(ticket) }
            ticket += 1
        }
    }

    private mutating func settleAll() {
        context.actions.append(.publishAll(snapshot.apps))
        for index in 0..<appCount { settle(index, publishes: false) }
    }

    private mutating func configure(_ apps: [App]) {
        let (oldTokens, isStart) = (tokens, server == nil)
        var oldWaiters = waiters
        (tokens, waiters, state.me.appsDigest) = ([], [], 0)
        let keys = apps.flatMap { $0.credentials(fingerprint: context.fingerprint) }.sorted { $0.id < $1.id }
        tokens.reserveCapacity(keys.count)
        for app in keys {
            let old = indices.removeValue(forKey: app.id)
            var token =
                old.map { oldTokens[$0] } ?? AppToken(app, isAwaited: isStart, jitter: context.random.nextUnit())
            token.configure(app)
            tokens.append(token)
            waiters.append(old.map { oldWaiters[$0] } ?? Waiters())
            // FNV-1a (RFC 9923): it catches mistakes, and proves nothing.
            for byte in "\(app.id.rawValue) \(app.line.name) ".utf8 {
                state.me.appsDigest = (state.me.appsDigest ^ UInt64(byte)) &* 0x100_0000_01B3
            }
        }
        for removed in indices.values.sorted() {
            oldWaiters[removed].answerAll(.unknownApp, &context)
            guard oldTokens[removed].isBusy else { continue }
            tokens.append(oldTokens[removed])
            waiters.append(Waiters())
        }
        indices = Dictionary(uniqueKeysWithValues: zip(tokens.map(\.app.id), 0...))
        appCount = keys.count
        handover.configure(apps)
        context.checkRound = Schedule.checkSpacing * apps.count
        let empty = TimerQueue(count: tokens.count)
        (steps, waiterTimers, unread) = (empty, empty, empty)
        rereadAll()
    }

    // MARK: The last leader

    private mutating func forwarded(_ forward: Forward, _ answer: RefreshAnswer?) {
        guard let index = indices[forward.request.app] else { return }
        update(index) { $0.forwarded(forward, answer, $1) }

        // If the leader cannot do it and this node can, the callers wait for our own attempt.
        let takesOver = answer?.showsInability == true && tokens[index].duty(context) == .standIn
        waiters[index].forwarded(forward, takesOver ? nil : answer, &context)
        settle(index)

        // Any node answers a lookup, and some a report of a classic token. That shows nothing about who fetches.
        let isFromLeader = forward.node.incarnation == context.lastLeader?.incarnation
        let showsDuty = forward.request.reason != .lookup && tokens[index].app.line != .classic
        guard isFromLeader, showsDuty, answer?.isFinal == true else { return }
        context.unansweredSince = .never
        updateSituation()
    }

    /// Keeps asking a silent leader for one credential, so that this node stops fetching when it answers again.
    private mutating func retrySilentLeader() {
        guard let leader = context.lastLeader, leader.incarnation != context.incarnation else { return }
        guard !context.situation.canAskLeader, context.now >= nextLeaderRetry else { return }
        nextLeaderRetry = context.now + Schedule.answerWait
        guard let token = tokens.prefix(appCount).first(where: { $0.duty(context) == .standIn }) else { return }
        _ = token.forward(RefreshRequest(app: token.app.id, reason: .renewal), to: leader, &context)
    }

    private mutating func observeLastLeader() {
        let hasChanged = lease.holder?.incarnation != planned.holder
        if hasChanged || context.situation.isWithoutStore != planned.isWithoutStore { context.unansweredSince = .never }
        let isAnotherNode = lease.holder.map { $0.incarnation != context.incarnation } ?? false
        let isSilent = context.now >= context.unansweredSince + Schedule.answerWait
        context.lastLeader = lease.holder
        context.situation.canAskLeader = isAnotherNode && !isSilent
        context.situation.leaderHasProvisional = isAnotherNode && lease.holder?.hasProvisional == true
        state.isWithoutStore = context.situation.isWithoutStore
    }

    // MARK: The lease

    /// A refusal may be older than the other node's new secret, or date from an outage of the store.
    private mutating func handOverIfAnySecretIsRefused() {
        let refused = handover.otherSecrets.keys.filter { app in indices[app].map { tokens[$0].isStopped } ?? false }
        for app in refused.sorted() { handOver(ifOthersDifferIn: app) }
    }

    private mutating func handOver(ifOthersDifferIn app: AppID) {
        guard context.situation.isLeader, !context.situation.isWithoutStore else { return }
        let token = indices[app].flatMap { tokens[$0].credential?.fingerprint }
        if handover.shouldResign(over: app, token: token, peers: state.peers) { resign(.secretRefused) }
    }

    private mutating func resign(_ reason: Notice.Resignation) {
        lease.resign(reason, &context)
        (state.holder, nextTick) = (lease.holder, context.now)
        updateSituation()
    }

    private mutating func noteContact(_ contact: Contact, for app: AppID) {
        // Allow-lists are per app. Once every node has had its try, the trouble stays in the record and so does the lease.
        if contact == .addressRejected, let index = indices[app], tokens[index].isKnownToBeShutOut { return }
        guard lease.isUnfit(after: contact, at: context.now), context.situation.isLeader else { return }
        if state.peers.contains(where: \.reachesWeChat) { resign(.cannotReachWeChat) }
    }

    private mutating func updateSituation() {
        let now = context.now
        context.situation.term = lease.isLeader(at: now) ? lease.epoch : nil
        context.situation.termStart = lease.termStart
        context.situation.holder = lease.holder?.incarnation
        context.situation.isIsolated = now - (state.confirmedAt ?? .origin) >= context.schedule.isolatedAfter
        observeLastLeader()
        let (old, new) = (planned, context.situation)
        guard new != old else { return }
        planned = new
        let hasTakenOver = new.isLeader && (!old.isLeader || new.storeChangedAt != old.storeChangedAt)
        if hasTakenOver || new.isIsolated && !old.isIsolated {
            for index in 0..<appCount {
                tokens[index].check(at: now + Schedule.checkSpacing * index, context.schedule)
            }
        }
        settleAll()
    }

    // MARK: The store

    private mutating func tick() {
        let now = context.now
        (tickSentAt, nextTick) = (now, now + Schedule.tickPeriod)
        if lease.needsRelease {
            (lease.needsRelease, nextTick) = (false, now + Schedule.retryPause)
            return context.send(.release(state.me.name))
        }
        retrySilentLeader()
        state.me.hasProvisional = tokens.prefix(appCount).contains(where: \.isProvisional)
        state.me.reachesWeChat = lease.reachesWeChat(at: now)
        if let time = storeTime(at: now), (time - state.me.tickedAt).isAbove(Schedule.stampPeriod) {
            state.me.tickedAt = time
        }
        var tick = Tick(member: state.me)
        (tick.isLeaving, tick.cursor) = (state.isDraining, cursor)
        lease.bid(with: &tick, peers: state.peers, defers: handover.defers(to: state.peers), at: now)
        if sweep.at <= now {
            for _ in 0..<min(appCount, Schedule.sweep.records) {
                sweep = ((sweep.index + 1) % appCount, now + Schedule.sweep.period)
                unread.set(sweep.index, to: now)
            }
        }
        while tick.reads.count < Tick.pageSize, let index = unread.pop(at: now) {
            tick.reads.append(tokens[index].app.id)
        }
        context.send(.tick(tick))
    }

    private mutating func replied(to command: StoreCommand, _ result: Result<StoreReply, StoreError>) {
        let reply = try? result.get()
        let error: StoreError? = if case .failure(let error) = result { error } else { nil }
        if let reply, reply.server != server {
            if server != nil { recoverFromDataLoss() }
            (server, context.situation.storeChangedAt) = (reply.server, context.now)
        }
        switch command {
        case .tick(let tick):
            // A reply that waited while this process was frozen is old news.
            if let reply, let tickSentAt, context.now - tickSentAt <= context.schedule.commandTimeout * 2 {
                noteTick(nil)
                ticked(tick, reply, sentAt: tickSentAt)
            } else {
                noteTick(error ?? .timedOut)
                for app in tick.reads { markUnread(app) }
            }
            (tickSentAt, hasSaidGoodbye) = (nil, tick.isLeaving && !lease.needsRelease)
        case .release:
            (tickSentAt, hasSaidGoodbye) = (nil, state.isDraining)
        case .begin(let app, _, _, _, _, _), .store(let app, _, _), .finish(let app, _), .put(let app, _, _, _, _, _):
            if let refusal = error?.refusal {
                if state.storeRefusal != refusal { context.note(.storeFailed(.rejected(refusal))) }
                (writeRefusal, state.storeRefusal) = ((refusal, context.now + Schedule.staleAfter), refusal)
            }
            // Ticks that crossed the write were ignored for this app.
            markUnread(app)
            update(indices[app]) { $0.replied(to: command, reply, &$1) }
        }
        updateSituation()
    }

    private mutating func noteTick(_ error: StoreError?) {
        if let error, state.tickError == nil || error.refusal != nil && error.refusal != state.tickError?.refusal {
            context.note(.storeFailed(error))
        }
        if error == nil, state.tickError != nil { context.note(.storeRecovered) }
        if let until = writeRefusal?.until, until <= context.now { writeRefusal = nil }
        (state.tickError, state.storeRefusal) = (error, error?.refusal ?? writeRefusal?.refusal)
        (state.isStoreReachable, context.situation.isStoreReachable) = (error == nil, error == nil)
        if error == nil {
            ticksFailSince = nil
            context.situation.isWithoutStore = false
        } else {
            let since = ticksFailSince ?? context.now
            ticksFailSince = since
            context.situation.isWithoutStore = context.now - since >= Schedule.outageAfter
        }
    }

    private mutating func ticked(_ tick: Tick, _ reply: StoreReply, sentAt: Instant) {
        let now = context.now
        let wasLeader = context.situation.isLeader
        lease.observe(reply, sentAt: sentAt, &context)
        (state.holder, state.leaseEnd, state.epoch) = (lease.holder, lease.end, lease.epoch)
        observeMembers(reply)
        updateSituation()
        context.storeOffset = reply.time - now

        let isLeaseForeign = reply.isHeld && reply.holder == nil
        var isForeign = isLeaseForeign
        for (app, record) in zip(tick.reads, reply.records) {
            guard let index = indices[app] else { continue }
            if record?.isForeign == true { isForeign = true }
            if tokens[index].read(record, storeTime: reply.time, sentAt: sentAt, &context) { settle(index) }
        }
        if isForeign { state.foreignDataUntil = now + Schedule.alarmMemory }

        let (changesWentBack, ourLeaseVanished) = (reply.cursor < cursor ?? 0, wasLeader && lease.termStart == now)
        if changesWentBack || ourLeaseVanished, context.situation.storeChangedAt < now { recoverFromDataLoss() }
        cursor = reply.cursor
        for app in reply.changes { markUnread(app) }
        let isUpToDate = unread.earliest == .never && reply.changes.count < Tick.pageSize
        if isUpToDate, !isLeaseForeign { state.confirmedAt = sentAt }
        if !isUpToDate || lease.needsRelease { nextTick = now }
        if sentAt < lease.expiresAt { nextTick = min(nextTick, lease.expiresAt) }
        handOverIfAnySecretIsRefused()
    }

    private mutating func observeMembers(_ reply: StoreReply) {
        let (name, incarnation) = (state.me.name, state.me.incarnation)
        var isListed = false
        for seen in reply.members {
            context.situation.longestCallWindow = max(context.situation.longestCallWindow, seen.member.callWindow)
            if seen.member.incarnation == incarnation {
                isListed = !seen.isMissing
            } else if seen.member.name == name, cursor != nil, !seen.isMissing, !state.isDraining {
                // Our previous tick wrote this entry, so somebody else has written it since.
                state.namesake = (seen.member.address, context.now + Schedule.staleAfter)
            }
        }
        state.members = reply.members
        if !isListed {
            state.members.removeAll { $0.member.name == name }
            state.members.insert(
                SeenMember(state.me, silence: .zero),
                at: state.members.count { $0.member.name < name }
            )
        }
        context.members = state.members
        if let holder = reply.holder, holder.appsDigest != state.me.appsDigest { state.awaitsLeader = false }
    }

    private mutating func recoverFromDataLoss() {
        context.note(.storeReplaced)
        rereadAll()
    }

    private mutating func rereadAll() {
        for index in (0..<appCount).reversed() { unread.set(index, to: context.now) }
        nextTick = context.now
    }

    private mutating func markUnread(_ app: AppID) {
        if let index = indices[app] { unread.set(index, to: .origin) }
    }
}
