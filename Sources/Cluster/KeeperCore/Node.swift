import Basics

/// The state machine of one node: `handle(_:at:)` takes an event and returns the actions to perform.
///
/// The node sends ticks, follows the store's changes, and routes each event to one of its parts. `Lease` decides which
/// node leads, and `Turns` when it gives way. `CredentialPool` decides which credential goes next, and each
/// `CredentialKeeper` what to do for one token or ticket. `MemberTracker` knows who is up, and `FaultDetector` whether
/// this node should get traffic.
/// To learn why two nodes never overwrite each other's tokens, read `CallGuard`.
///
/// There is no I/O and no clock here, so the server and the simulation run the same code. The code that sends the
/// events and performs the actions is called the *shell*.
package struct Node: Sendable {
    /// The node's part of the snapshot, after the last event.
    package private(set) var state: NodeState

    private var context: NodeContext
    private var lease = Lease()
    private var credentials = CredentialPool()
    /// The situation that the credentials' current plans are based on.
    ///
    /// `context.situation` can be newer. If the reply to `begin` comes from a different store, the call must be stopped
    /// immediately, before `updateSituation` has replanned anything.
    private var plannedFor: Situation
    private var lastReload = Instant.origin
    private var nextJumpCheck = Instant.origin

    private let isSingleNode: Bool
    private var tracker = MemberTracker()
    private var detector = FaultDetector()
    /// The apps with their own `base-url`, whose failures say nothing about this node.
    private var appsWithOwnServer: Set<AppID> = []
    /// When this leader stops waiting for its other tokens and hands over, or nil if it has no reason to.
    private var handoverDeadline: Instant?

    /// The last `StoreReply.server`, or nil before the store's first reply.
    private var server: UInt64?
    private var storeHealth = StoreHealth()
    private var outageScope = OutageScope()
    private var reads = ReadQueue()

    /// When the pending tick was sent, or nil if there is none.
    ///
    /// Only one is in flight at a time.
    private var tickSentAt: Instant?
    private var nextTick = Instant.origin
    private var nextLeaderRetry = Instant.origin
    /// Whether a node that is shutting down has tried to release the lease and to leave the list of nodes.
    private var hasTriedToLeave = false

    /// Creates a node, which starts running when it gets its first event.
    /// - Parameters:
    ///   - me: the node's name, incarnation and address.
    ///   - apps: the apps to manage, without duplicates.
    ///   - schedule: the node's timings and limits.
    ///   - isSingleNode: whether the store is a file rather than Redis.
    ///   - seed: the seed for call ids, which must be random and different for every start.
    ///   - fingerprint: hashes a token, and must be the same function on every node of the cluster.
    package init(
        me: NodeStatus,
        apps: [AppSpec],
        schedule: Schedule,
        isSingleNode: Bool = false,
        seed: UInt64,
        fingerprint: @escaping @Sendable (Token) -> Fingerprint
    ) {
        self.isSingleNode = isSingleNode
        state = NodeState(me: me)
        state.me.callWindow = schedule.callWindow
        plannedFor = Situation(maxCallWindow: schedule.callWindow)
        context = NodeContext(
            schedule: schedule,
            name: me.name,
            incarnation: me.incarnation,
            fingerprint: fingerprint,
            random: SplitMix64(seed: seed),
            situation: plannedFor,
            view: state.view
        )
        configure(apps)
    }

    /// A complete snapshot, which the shell then keeps up to date with `state` and `Snapshot.apply`.
    package var snapshot: Snapshot {
        var snapshot = Snapshot(node: state, credentials: credentials.states(of: credentials.ids, context))
        snapshot.isSingleNode = isSingleNode
        return snapshot
    }

    /// When to send `woke` if no other event arrives, or `.never` if the node is only waiting for replies.
    package var nextWakeUp: Instant {
        let tick = tickSentAt == nil ? nextTick : .never
        let leaderDeadline = context.situation.canAskLeader ? context.leaderResponseDeadline : .never
        return min(credentials.nextWakeUp, tick, leaderDeadline)
    }

    /// Whether, after `leave`, the node has tried once to release the lease and has closed its calls.
    ///
    /// This may never become true, so the shell needs a timeout.
    package var hasLeft: Bool { hasTriedToLeave && credentials.isIdle }

    /// The store's time at `now`, or nil before the store's first reply.
    package func storeTime(at now: Instant) -> Instant? { context.storeTime(at: now) }

    /// Handles an event and returns the actions to perform.
    ///
    /// `now` must never go backwards.
    package mutating func handle(_ event: Event, at now: Instant) -> [Action] {
        context.now = now
        updateSituation()
        apply(event)

        credentials.runTimers(&context)
        if tickSentAt == nil, nextTick <= now {
            retrySilentLeader()
            sendTick()
        }

        state.update(from: lease, and: storeHealth)
        state.lastEventAt = now

        let actions = context.actions
        context.actions = []
        return actions
    }

    private mutating func apply(_ event: Event) {
        switch event {
        case .woke:
            break
        case .hintReceived:
            nextTick = context.now
        case .replied(let command, let result):
            handleReply(to: command, result)
        case .callCompleted(let id, let outcome):
            handleCallOutcome(id, interpret(outcome, of: id))
        case .probeCompleted(let id, let outcome):
            handleProbeOutcome(id, interpret(outcome))
        case .quotaRequestEnded(let id, let outcome):
            credentials.update(id, &context) { keeper, context in keeper.handleQuotaOutcome(outcome, context) }
        case .forwarded(let forward, let response):
            handleResponse(to: forward, response)
        case .statusRequestEnded(let name, let response):
            tracker.requestEnded(to: name, response, context)
        case .weChatChecked(let failure):
            detector.weChatCheckEnded(with: failure, at: context.now)
            // After a timeout, the next check is already due.
            updateHealth()
        case .addressChecked(let app, let outcome):
            detector.address.checkEnded(app, outcome, at: context.now)
        case .diskChecked(let isWritable):
            detector.disk.record(isSuccess: isWritable, at: context.now)
        case .weChatSuspected:
            detector.suspectWeChat()
        case .addressSuspected(let app):
            detector.address.suspect(app)
        case .rosterChanged(let roster, let storeOffset):
            tracker.roster = roster
            tracker.storeOffset = storeOffset
            updateHealth()
        case .refreshRequested(let waiter, let request, let isForwarded):
            credentials.ask(waiter, request, isForwarded: isForwarded, &context)
        case .configured(let apps, let changed):
            reconfigure(apps, changed: changed)
        case .reloaded(let apps, let inventoryDigest):
            state.me.inventoryDigest = inventoryDigest
            reconfigure(apps, changed: nil)
        case .clockJumped(let amount):
            checkCredentials(after: ClockJump(clock: .machine, amount: amount))
        case .stepDown:
            resign(.requested, to: context.turns.preferred(among: context.view.candidates))
        case .handOver(let name):
            resign(.requested, to: context.view.candidates.first { $0.name == name })
        case .leave:
            state.me.isDraining = true
            resign(.leaving, to: nil)
        }
    }

    /// Updates the situation from the time, the lease and the store, and reacts to any change.
    private mutating func updateSituation() {
        let old = plannedFor
        let leader = lastLeader
        // Restart the wait for the last leader's response when the leader or the store's availability changes.
        if leader?.incarnation != old.holder || storeHealth.isStoreUnavailable != old.isStoreUnavailable {
            context.unansweredSince = nil
        }
        if storeHealth.isStoreUnavailable, !old.isStoreUnavailable {
            context.outageStart = context.now
        }
        context.lastLeader = leader
        context.leaseEnd = lease.leadsUntil

        let new = currentSituation()
        context.situation = new
        guard new != old else { return }
        plannedFor = new

        // A token may come from an old backup, or may have been replaced without this node seeing it.
        let hasTakenOver = new.isLeader && (!old.isLeader || new.storeChangedAt != old.storeChangedAt)
        let hasBecomeIsolated = new.isIsolated && !old.isIsolated
        if hasTakenOver || hasBecomeIsolated {
            credentials.check(credentials.ids, context)
        }
        credentials.settle(credentials.ids, &context)
    }

    private func currentSituation() -> Situation {
        let now = context.now
        let otherLeader = context.otherLastLeader
        let lastConfirmation = state.confirmedAt ?? .origin

        var situation = context.situation
        situation.term = lease.isLeader(at: now) ? lease.epoch : nil
        situation.termStart = lease.termStart
        situation.holder = context.lastLeader?.incarnation
        situation.canAskLeader = otherLeader != nil && now < context.leaderResponseDeadline
        situation.leaderHasProvisional = otherLeader?.hasProvisional == true
        situation.canAskPeers = storeHealth.isStoreUnavailable && context.view.peers.contains(where: \.isResponding)
        situation.isStoreReachable = storeHealth.isStoreReachable
        situation.isStoreUnavailable = storeHealth.isStoreUnavailable
        situation.isIsolated = now - lastConfirmation >= context.schedule.isolatedAfter
        return situation
    }

    /// The node that led last or, if this node cannot read the lease, the leader that its peers name.
    private var lastLeader: NodeStatus? {
        guard storeHealth.isStoreUnavailable, let named = context.view.leaderNamedByPeers else { return lease.holder }
        return named.name == state.me.name ? lease.holder : named
    }

    // MARK: Members and faults

    /// Updates this node's status and its view, and starts the checks that are due.
    ///
    /// This runs after every tick, so it needs no timer, and most events only record their result.
    private mutating func updateHealth() {
        let now = context.now
        detector.fillIn(&state.me, at: now)
        state.me.leader = now < lease.leadsUntil ? lease.holder?.name : nil
        state.me.mayLead = lease.admission.mayLead

        let view = tracker.view(of: state.me, isStoreUnavailable: storeHealth.isStoreUnavailable, at: now)
        context.view = view
        state.view = view
        state.me.unreachablePeers = view.peers.filter { $0.requestError != nil }.map(\.name)

        tracker.poll(&context)
        detector.advance(&context) { [credentials, appsWithOwnServer] app in
            appsWithOwnServer.contains(app) ? nil : credentials[CredentialID(app)]?.ownCredential
        }
        state.defersToPeers = context.schedule.follows(.deferToBetterPeers) && detector.defersToPeers(in: view)
        state.wantsDiskCheck = detector.disk.isWanted(in: view)
        state.weChatFailure = detector.weChatFailure
        state.rejectedAddress = detector.address.rejectedAddress

        outageScope.update(isFailing: storeHealth.tickError != nil, peers: view.peers, at: now)
        state.isOutageLocal = outageScope.isLocal

        updateSituation()
    }

    // MARK: Clock jumps

    /// Updates the store's offset.
    ///
    /// After a pause, the store's clock shows the lost time even before this machine's clock has been corrected.
    private mutating func observeClock(of reply: StoreReply) {
        let expected = storeTime(at: context.now) ?? reply.time
        context.storeOffset = reply.time - context.now
        context.knowsStoreOffset = true
        tracker.storeOffset = context.storeOffset

        let amount = reply.time - expected
        if amount.isAbove(Schedule.clockTolerance) {
            checkCredentials(after: ClockJump(clock: .store, amount: amount))
        }
    }

    /// Schedules a check of every credential (see `LostTime`).
    ///
    /// Jumps in quick succession share the next round of checks, and are logged only once.
    private mutating func checkCredentials(after jump: ClockJump) {
        let start = max(context.now, nextJumpCheck)
        if context.now >= nextJumpCheck {
            context.note(.clockJumped(by: jump.amount))
            nextJumpCheck = start + Schedule.jumpCheckSpacing
            reread(credentials.ids)
        }
        credentials.checkAll(after: jump, from: start, &context)
    }

    // MARK: The configuration

    private mutating func reconfigure(_ apps: [AppSpec], changed: Set<AppID>?) {
        lastReload = context.now
        configure(apps, changed: changed)

        let ids = credentials.ids(of: changed)
        if changed != nil {
            // A new secret usually means that the old one was reset, which may have invalidated the token.
            credentials.check(ids, context)
        }
        credentials.settle(ids, &context)
    }

    private mutating func configure(_ apps: [AppSpec], changed: Set<AppID>? = nil) {
        let specs = apps.credentials(fingerprint: context.fingerprint)
        let removed = credentials.configure(specs, changed: changed, isStarting: server == nil, &context)
        for id in removed {
            reads.remove(id)
        }
        reread(credentials.ids(of: changed))

        appsWithOwnServer = Set(apps.filter { $0.baseURL != nil }.map(\.id))
        context.appCount = apps.count
        state.me.appCount = apps.count
        state.me.appsDigest = specs.map { "\($0.id) \($0.tokenType.name) " }.joined().checksum
        let accounts = specs.compactMap(\.account?.rawValue).joined()
        state.me.accountsDigest = context.fingerprint(Token("\(state.me.appsDigest) \(accounts)"))
        state.stretchedWatch = context.stretchedWatch(for: Set(apps.map(\.tokenType)))
    }

    // MARK: WeChat's responses

    /// Adds this node's context to a WeChat error.
    private func interpret(_ outcome: CallOutcome, of id: CredentialID) -> CallOutcome {
        guard case .rejected(var rejection) = outcome else { return outcome }
        rejection.failure = rejection.failure.naming(state.me.name)

        // A reload during the call may have fixed the secret.
        if rejection.reaction == .stop, let start = credentials[id]?.activity.callStart, start < lastReload {
            rejection.reaction = .backOff
        }
        return .rejected(rejection)
    }

    private func interpret(_ outcome: ProbeOutcome) -> ProbeOutcome {
        guard case .inconclusive(let failure) = outcome else { return outcome }
        return .inconclusive(failure.naming(state.me.name))
    }

    private mutating func handleCallOutcome(_ id: CredentialID, _ outcome: CallOutcome) {
        recordContact(outcome.contact, for: id)
        credentials.handleCallOutcome(outcome, of: id, &context)
    }

    private mutating func handleProbeOutcome(_ id: CredentialID, _ outcome: ProbeOutcome) {
        recordContact(outcome.contact, for: id)
        credentials.update(id, &context) { keeper, context in keeper.handleProbeOutcome(outcome, &context) }
    }

    /// Triggers a health check if a request failed in a way that other nodes' requests might not.
    private mutating func recordContact(_ contact: Contact, for id: CredentialID) {
        guard !appsWithOwnServer.contains(id.app) else { return }
        switch contact {
        case .untried, .reached:
            break
        case .failed:
            detector.suspectWeChat()
        case .addressRejected:
            detector.address.suspect(id.app)
        }
    }

    // MARK: Resigning

    /// Hands the lease over if it is a peer's turn (see `Turns`), if a peer is known to lack our fault, or if no
    /// follower can reach us.
    private mutating func takeTurns() {
        let now = context.now
        let peers = context.view.candidates
        let failures = credentials.turnFailures.values
        context.turns.observe(leader: lease.holder, peers: peers, at: now)

        let healthierPeer = context.turns.preferred(among: peers.filter(detector.shouldHandOver))
        var successor = context.successor(after: failures) ?? healthierPeer
        var reason = Notice.Resignation.cannotFetch
        if successor == nil {
            successor = context.successorIfUnreachable
            reason = .unreachable
        }
        guard context.situation.isLeader, let successor, context.schedule.follows(.takeTurns) else {
            handoverDeadline = nil
            return
        }

        let deadline = handoverDeadline ?? now + context.schedule.maxHandoverDelay
        handoverDeadline = deadline
        let isDone = credentials.allowsHandover && now >= lease.termStart + Schedule.minTurn
        guard isDone || now >= deadline else { return }

        context.turns.recordHandover(after: failures, at: now)
        resign(reason, to: successor)
    }

    private mutating func resign(_ reason: Notice.Resignation, to successor: NodeStatus?) {
        if context.situation.isLeader {
            state.me.handover = successor.map { NodeStatus.Handover(epoch: lease.epoch, successor: $0.incarnation) }
        }
        lease.resign(reason, &context)
        nextTick = context.now
        updateSituation()
    }

    // MARK: Asking the last leader

    private mutating func handleResponse(to forward: Forward, _ response: RefreshResponse?) {
        // The response to a nudge says nothing about the token or the leader.
        guard forward.request.reason != .nudge else { return }
        guard let policy = credentials[forward.request.credentialID]?.policy else { return }
        credentials.handleResponse(to: forward, response, &context)

        // Any node can answer a lookup, and a follower can answer some reports about a classic token. Those responses
        // do not prove that the sender is fetching.
        let provesSenderIsFetching = forward.request.reason != .lookup && !policy.fetchRotates
        let isFromLeader = forward.node.incarnation == context.lastLeader?.incarnation
        if provesSenderIsFetching, isFromLeader, response?.isFinal == true {
            context.unansweredSince = nil
            updateSituation()
        }
    }

    /// Keeps polling an unresponsive leader, so that this node can stop fetching once the leader recovers.
    private mutating func retrySilentLeader() {
        guard let leader = context.otherLastLeader, !context.situation.canAskLeader else { return }
        guard context.now >= nextLeaderRetry else { return }
        nextLeaderRetry = context.now + Schedule.responseWait

        guard let keeper = credentials.first(withDuty: .standIn, context) else { return }
        keeper.forward(RefreshRequest(credentialID: keeper.id, reason: .renewal), to: leader, &context)
    }

    // MARK: Ticking

    private mutating func sendTick() {
        let now = context.now
        tickSentAt = now
        nextTick = now + Schedule.tickPeriod

        state.me.hasProvisional = credentials.hasProvisional
        if let time = storeTime(at: now), (time - state.me.tickedAt).isAbove(Schedule.stampPeriod) {
            state.me.tickedAt = time
        }
        reads.sweep(credentials.ids, at: now)

        // Failed ticks may still reach the store, and would keep renewing a lease that this node cannot use.
        let hasLostStore = storeHealth.hasBeenFailing(for: context.schedule.ttl, at: now)

        var tick = Tick(status: state.me)
        tick.isLeaving = state.isDraining
        tick.releasesLease = hasLostStore || lease.hasResigned(at: now)
        tick.cursor = reads.cursor
        tick.reads = reads.nextPage(at: now)
        lease.bid(with: &tick, at: now)
        context.send(.tick(tick))
    }

    // MARK: The store's replies

    private mutating func handleReply(to command: StoreCommand, _ result: Result<StoreReply, StoreError>) {
        let isFromNewServer = observeServer(in: result)

        switch command {
        case .tick(let tick):
            tickEnded(tick, result, isFromNewServer: isFromNewServer)
        case .release:
            break
        case .begin, .store, .finish, .put:
            writeEnded(command, result)
        }
        updateSituation()
    }

    /// Detects a restart or a failover of the store.
    /// - Returns: whether this is the first reply from that server.
    private mutating func observeServer(in result: Result<StoreReply, StoreError>) -> Bool {
        guard case .success(let reply) = result, reply.server != server else { return false }
        if server != nil {
            recoverFromDataLoss()
        }
        server = reply.server
        state.storeServer = reply.server
        context.situation.storeChangedAt = context.now
        return true
    }

    private mutating func writeEnded(_ command: StoreCommand, _ result: Result<StoreReply, StoreError>) {
        guard let id = command.credentialID else { return }
        if case .failure(.rejected(let rejection)) = result {
            storeHealth.writeWasRejected(rejection, &context)
        }

        // Read the record again, because the keeper has ignored the ticks that raced with its write.
        markUnread(id)
        credentials.update(id, &context) { keeper, context in keeper.handleReply(to: command, result, &context) }
    }

    private mutating func tickEnded(_ tick: Tick, _ result: Result<StoreReply, StoreError>, isFromNewServer: Bool) {
        switch result {
        case .success(let reply):
            // Discard a reply that went stale while this process was paused.
            if let sentAt = tickSentAt, context.now - sentAt <= context.schedule.maxTickAge {
                tickSucceeded(tick, reply, sentAt: sentAt, isFromNewServer: isFromNewServer)
            } else {
                tickFailed(tick, .timedOut)
            }
        case .failure(let error):
            tickFailed(tick, error)
        }

        if !isSingleNode {
            detector.redis.record(isSuccess: storeHealth.isStoreReachable, at: context.now)
        }
        updateHealth()
        if storeHealth.isStoreReachable {
            takeTurns()
        }

        tickSentAt = nil
        hasTriedToLeave = tick.isLeaving
    }

    private mutating func tickFailed(_ tick: Tick, _ error: StoreError) {
        storeHealth.tickFailed(error, &context)
        for id in tick.reads {
            markUnread(id)
        }
    }

    /// Handles the store's reply to a tick.
    ///
    /// The order matters. How a keeper treats its record depends on which node leads, so the lease is updated
    /// before the records. Data loss marks every record as unread, so it is detected before checking whether
    /// anything is left to read.
    private mutating func tickSucceeded(_ tick: Tick, _ reply: StoreReply, sentAt: Instant, isFromNewServer: Bool) {
        storeHealth.tickSucceeded(&context)

        let wasLeader = context.situation.isLeader
        let hasBegunTerm = lease.observe(reply, sentAt: sentAt, &context)
        observeMembers(reply, sentAt: sentAt)
        updateSituation()

        observeClock(of: reply)
        observeRecords(tick.reads, in: reply, sentAt: sentAt)

        // `observeServer` has already handled a new server. After `FLUSHALL` the server is the same, but the list of
        // changes ends before our cursor, and the leader has to take its own lease again.
        let showsDataLoss = reads.isAhead(of: reply) || (wasLeader && hasBegunTerm)
        if showsDataLoss, !isFromNewServer {
            recoverFromDataLoss()
        }

        let isUpToDate = observeChanges(in: reply)
        if isUpToDate, !reply.isLeaseForeign, lease.admission.mayLead {
            state.confirmedAt = sentAt
        }
        bringNextTickForward(isUpToDate: isUpToDate, lastSentAt: sentAt)
    }

    /// Queues the changed records for reading.
    /// - Returns: whether all records and the whole list of changes have been read.
    private mutating func observeChanges(in reply: StoreReply) -> Bool {
        reads.advanceCursor(past: reply)
        for id in reply.changes {
            markUnread(id)
        }
        return reads.isEmpty && reply.changes.count < Tick.pageSize
    }

    /// Moves the next tick earlier if there is a reason not to wait.
    private mutating func bringNextTickForward(isUpToDate: Bool, lastSentAt: Instant) {
        if !isUpToDate {
            nextTick = context.now
        }
        // Tick exactly when the lease can be taken, to shorten the takeover.
        if lastSentAt < lease.acquirableAt {
            nextTick = min(nextTick, lease.acquirableAt)
        }
    }

    private mutating func observeMembers(_ reply: StoreReply, sentAt: Instant) {
        state.heartbeats = reply.members
        tracker.observe(heartbeats: reply.members, readAt: sentAt)
        for seen in reply.members {
            context.situation.maxCallWindow = max(context.situation.maxCallWindow, seen.status.callWindow)
        }

        // Our previous tick wrote the entry with our name, so any other process shown there has ticked since.
        let hasTickedBefore = reads.cursor != nil
        if hasTickedBefore, !state.isDraining, let other = reply.members.last(where: hasDuplicateName) {
            let until = context.now + Schedule.duplicateNameRetention
            state.duplicateName = NodeState.DuplicateName(address: other.status.address, until: until)
        }
        if let holder = reply.holder, holder.appsDigest != state.me.appsDigest {
            state.awaitsLeader = false
        }
    }

    /// Whether the entry belongs to another live process with this node's name.
    private func hasDuplicateName(_ seen: SeenMember) -> Bool {
        seen.status.name == state.me.name && seen.status.incarnation != state.me.incarnation && !seen.isMissing
    }

    private mutating func observeRecords(_ ids: [CredentialID], in reply: StoreReply, sentAt: Instant) {
        var hasForeignData = reply.isLeaseForeign || reply.hasForeignMembers || !lease.admission.mayLead
        for (id, record) in zip(ids, reply.records) where credentials.contains(id) {
            if record?.isForeign == true {
                hasForeignData = true
            }
            credentials.read(RecordReading(record: record, storeTime: reply.time, sentAt: sentAt), of: id, &context)
        }
        if hasForeignData {
            state.foreignDataUntil = context.now + Schedule.alarmRetention
        }
    }

    private mutating func recoverFromDataLoss() {
        context.note(.storeReplaced)
        reread(credentials.ids)
    }

    private mutating func reread(_ ids: [CredentialID]) {
        reads.addAll(ids, at: context.now)
        nextTick = context.now
    }

    private mutating func markUnread(_ id: CredentialID) {
        if credentials.contains(id) {
            reads.addFirst(id)
        }
    }
}
