import Basics
import KeeperCore

/// A simulated machine that hosts a `Node` and has its own clock.
final class SimulatedNode {
    let name: NodeName
    let schedule: Schedule
    unowned let world: World
    /// The credentials in its configuration file.
    var credentials: [CredentialSpec]

    // Fault state. All times are in true time.
    var frozenUntil = 0.0
    /// How long the node will freeze right after its next `begin`.
    var freezeAtNextAnnouncement: Double?
    /// Until this time, the node can reach neither Redis nor other nodes.
    var isolatedUntil = 0.0
    var redisUnreachableUntil = 0.0
    var peersUnreachableUntil = 0.0
    /// Until these times, the node cannot connect to these peers, though they may still connect to it.
    var blockedUntil: [NodeName: Double] = [:]
    var diskFullUntil = 0.0
    /// Until this time, the node's commands run but their replies are lost.
    var dropsRepliesUntil = 0.0
    /// How much longer than usual each reply from Redis takes, in seconds.
    var redisRoundTrip = 0.0
    /// The writes that never reach Redis.
    var lostWrites: Set<SimulatedRedis.Write> = []
    /// The error that keeps the node's calls from reaching WeChat, if any.
    var weChatFailure: FetchFailure?
    /// Failures that affect only one token, before the request reaches WeChat.
    var failingFetches: [CredentialID: CallOutcome] = [:]
    var failingChecks: [CredentialID: FetchFailure] = [:]
    var failsConnectivityCheck = false

    private(set) var isRunning = false
    /// Incremented on every start and kill, so that events for an old process are dropped.
    private(set) var generation = 0
    /// The last published state.
    ///
    /// It contains no credentials while the node is down.
    private(set) var snapshot: Snapshot

    private let clockRate: Double
    private var core: Node
    private var startedAt = 0.0
    private var wakeUp = Instant.never
    private var callers: [WaiterID: (RefreshResponse) -> Void] = [:]
    private var lastCaller: WaiterID = 0
    /// The credential whose announcement Redis confirmed in the current event.
    private var announced: CredentialID?

    init(_ name: NodeName, credentials: [CredentialSpec], schedule: Schedule, in world: World) {
        self.name = name
        self.credentials = credentials
        self.schedule = schedule
        self.world = world
        clockRate = world.between(0.995, 1.005)
        core = Self.makeCore(name, credentials, schedule, seed: 0)
        snapshot = core.snapshot
    }

    /// The process's own clock.
    var now: Instant { .seconds((world.now - startedAt) * clockRate) }
    var isLeader: Bool { isRunning && core.state.isLeader(at: now) }
    var canReachRedis: Bool { world.now >= max(isolatedUntil, redisUnreachableUntil) }
    private var canReachPeers: Bool { world.now >= max(isolatedUntil, peersUnreachableUntil) }
    var health: NodeHealth { snapshot.health(at: now) }

    /// Whether the node has fully recovered.
    ///
    /// It must be ready, serve WeChat's newest credentials, and have no pending requests.
    var isHealthy: Bool {
        guard isRunning, callers.isEmpty else { return false }
        guard credentials.allSatisfy({ snapshot.credentials[$0.id] != nil }) else { return false }
        guard snapshot.credentials.values.allSatisfy(isNewest) else { return false }
        let health = health
        return health.isReady && !health.isStale && health.unhealthyAppCount == 0
    }

    func canConnect(to peer: SimulatedNode) -> Bool {
        canReachPeers && peer.canReachPeers && world.now >= blockedUntil[peer.name, default: 0]
    }

    /// Keeps all peers from connecting to this node, which can still connect to them.
    func closePort() {
        for peer in world.nodes {
            peer.blockedUntil[name] = .infinity
        }
    }

    /// Returns what `GET /token` would return, or nil for an error.
    func read(_ id: CredentialID) -> Reading? {
        guard case .token(let reading) = snapshot.read(id, at: now) else { return nil }
        return reading
    }

    /// Whether the node serves a credential that WeChat accepts.
    func serves(_ id: CredentialID) -> Bool {
        guard let reading = read(id) else { return false }
        return world.weChat.accepts(reading.credential.token, at: world.now)
    }

    /// Returns the true time remaining until the process's clock reads `time`.
    func seconds(until time: Instant) -> Double { (time - now).inSeconds / clockRate }

    private func isNewest(_ state: CredentialState) -> Bool {
        guard let credential = state.credential, !credential.isProvisional, state.trust == .trusted else {
            return false
        }
        let token = credential.token
        return token == world.weChat.newest(state.id) && world.weChat.accepts(token, at: world.now)
    }

    // MARK: The process

    func start() {
        guard !isRunning else { return }
        isRunning = true
        generation += 1
        startedAt = world.now
        wakeUp = .never
        core = Self.makeCore(name, credentials, schedule, seed: world.random.next())
        snapshot = core.snapshot
        deliver(.rosterChanged(roster, storeOffset: .zero), after: world.latency())
        checkDiskEverySecond()
    }

    /// The roster on the node's disk, which lists every node but none of their current processes.
    private var roster: Roster {
        var roster = Roster()
        for node in world.nodes {
            roster.register(
                NodeStatus(name: node.name, incarnation: 0, address: node.name.rawValue),
                as: .running,
                at: now
            )
        }
        return roster
    }

    private func checkDiskEverySecond() {
        let isWritable = world.now >= diskFullUntil
        if !isWritable || snapshot.node.wantsDiskCheck {
            deliver(.diskChecked(isWritable: isWritable))
        }
        after(1, checkDiskEverySecond)
    }

    func kill() {
        isRunning = false
        generation += 1
        frozenUntil = 0
        callers = [:]
        snapshot = Snapshot(node: core.state, credentials: [])
    }

    /// Stops the process and its clock, as pausing a virtual machine does, and runs the world until it resumes.
    func pause(for length: Double) {
        frozenUntil = world.now + length
        world.run(for: length)
        startedAt += length
        wakeUp = .never
        deliver(.woke)
    }

    private static func makeCore(
        _ name: NodeName,
        _ credentials: [CredentialSpec],
        _ schedule: Schedule,
        seed: UInt64
    ) -> Node {
        let me = NodeStatus(name: name, incarnation: seed | 1, address: name.rawValue)
        return Node(me: me, apps: credentials.apps, schedule: schedule, seed: seed) { Fingerprint($0.secret) }
    }

    /// Runs `work` after `delay`, or later if the process is frozen.
    ///
    /// The work is dropped if the current process (or the one identified by `generation`) has exited.
    func after(_ delay: Double, generation: Int? = nil, _ work: @escaping () -> Void) {
        let generation = generation ?? self.generation
        world.after(delay) { [self] in
            guard generation == self.generation, isRunning else { return }
            if world.now < frozenUntil {
                // Work that piles up during a freeze runs in random order.
                after(frozenUntil - world.now + world.latency(), work)
            } else {
                work()
            }
        }
    }

    // MARK: Events

    func deliver(_ event: Event, after delay: Double = 0) {
        after(delay) { self.handle(event) }
    }

    /// Sends a caller's refresh request.
    ///
    /// If the process dies first, `receive` is never called.
    func requestRefresh(
        _ request: RefreshRequest,
        isForwarded: Bool = false,
        then receive: @escaping (RefreshResponse) -> Void = { _ in }
    ) {
        after(0) { [self] in
            let sentAt = world.now
            let isTrueReport = namesDeadToken(request)
            lastCaller += 1
            callers[lastCaller] = { [unowned self] response in
                check(response, to: request, isTrueReport: isTrueReport, sentAt: sentAt)
                receive(response)
            }
            handle(.refreshRequested(lastCaller, request, isForwarded: isForwarded))
        }
    }

    func nudge(_ app: AppID) {
        requestRefresh(RefreshRequest(app: app, reason: .nudge))
    }

    func handle(_ event: Event) {
        // A confirmation is valid only for a call that immediately follows it.
        announced = event.confirmedAnnouncement

        let actions = core.handle(event, at: now)
        snapshot.node = core.state
        for action in actions {
            world.observer?(self, action)
            perform(action)
        }

        if core.hasLeft {
            kill()
            world.after(world.between(1, 5), start)
        } else {
            setTimer(to: core.nextWakeUp)
        }
    }

    /// Like the real loop, this only ever moves the timer earlier.
    private func setTimer(to moment: Instant) {
        guard moment < wakeUp else { return }
        wakeUp = moment
        // Add a margin so that rounding cannot wake the core slightly early.
        after(seconds(until: moment) + 1e-5) { [self] in
            guard wakeUp == moment else { return }
            wakeUp = .never
            handle(.woke)
        }
    }

    // MARK: Actions

    private func perform(_ action: Action) {
        switch action {
        case .send(.tick(var tick)):
            tick.status = addingShellState(to: tick.status)
            send(.tick(tick))
        case .send(let command):
            send(command)
        case .call(let call):
            let isAllowed = !call.kind.rotates || announced == call.credentialID
            world.expect(isAllowed, "\(name) rotated \(call.credentialID) without Redis")
            after(world.between(0.005, 0.1)) { self.make(call) }
        case .probe(let probe):
            after(world.between(0.01, 0.2)) { self.make(probe) }
        case .askForQuota(let probe):
            deliver(.quotaRequestEnded(probe.credentialID, world.weChat.quota), after: 0.05)
        case .forward(let forward):
            send(forward)
        case .requestStatus(let member):
            requestStatus(of: member)
        case .checkWeChat:
            checkWeChat()
        case .checkAddress(let probe):
            deliver(.addressChecked(probe.credentialID.app, outcome(of: probe)), after: world.between(0.01, 0.2))
        case .respond(let caller, let response):
            let receive = callers.removeValue(forKey: caller)
            world.expect(receive != nil, "\(name) responded to a caller twice")
            receive?(response)
        case .publish(let state):
            publish(state)
        case .publishAll(let states):
            states.forEach(publish)
        case .unpublish:
            snapshot.apply(action)
        case .note:
            break
        }
    }

    private func publish(_ state: CredentialState) {
        if let old = snapshot.credentials[state.id] {
            check(state, after: old)
        }
        snapshot.upsert(state)
        checkOwner(of: state)
    }

    private func send(_ command: StoreCommand) {
        if let rejection = world.reject(command) {
            deliver(.replied(to: command, .failure(.rejected(rejection))), after: world.latency())
            return
        }

        let limit = seconds(until: now + schedule.commandTimeout)
        let request = PendingRequest<StoreReply>(from: self, within: limit) { reply in
            guard let reply else { return .replied(to: command, .failure(.timedOut)) }
            return .replied(to: command, .success(reply))
        }
        world.send(command, from: self, request)

        if case .begin = command, let length = freezeAtNextAnnouncement {
            freezeAtNextAnnouncement = nil
            frozenUntil = world.now + length
        }
    }

    private func make(_ call: Action.Call) {
        let id = call.credentialID
        if let weChatFailure, weChatFailure.contact == .addressRejected {
            handle(.callCompleted(id, .rejected(Rejection(failure: weChatFailure, reaction: .slowly))))
        } else if let outcome = failingFetches[id] {
            deliver(
                .callCompleted(id, outcome),
                after: outcome == .unknown(.timeout) ? seconds(until: call.deadline) : 0
            )
        } else if weChatFailure != nil || now >= call.deadline {
            handle(.callCompleted(id, .notSent(.timeout)))
        } else {
            let request = PendingRequest<CallOutcome>(from: self, within: seconds(until: call.deadline)) { outcome in
                .callCompleted(id, outcome ?? .unknown(.timeout))
            }
            world.send(call, from: self, request)
        }
    }

    private func make(_ probe: Action.Probe) {
        let delay = failingChecks[probe.credentialID] == .timeout ? seconds(until: probe.deadline) : world.latency()
        deliver(.probeCompleted(probe.credentialID, outcome(of: probe)), after: delay)
    }

    private func outcome(of probe: Action.Probe) -> ProbeOutcome {
        if let failure = weChatFailure ?? failingChecks[probe.credentialID] { return .inconclusive(failure) }
        return world.weChat.probe(probe.token, at: world.now)
    }

    private func checkWeChat() {
        if weChatFailure?.contact == .failed || failsConnectivityCheck {
            // The connection is either refused or dropped.
            let delay = world.pick([world.latency(), Schedule.weChatCheckTimeout.inSeconds])
            deliver(.weChatChecked(.timeout), after: delay)
        } else {
            deliver(.weChatChecked(nil), after: world.between(0.01, 0.2))
        }
    }

    private func addingShellState(to status: NodeStatus) -> NodeStatus {
        var status = status
        status.isReady = snapshot.reasonsNotReady(at: now).isEmpty
        status.hasToken = snapshot.hasToken(at: now)
        return status
    }

    private func requestStatus(of member: NodeStatus) {
        let request = PendingRequest<StatusResponse>(from: self, within: Schedule.statusTimeout.inSeconds) { response in
            .statusRequestEnded(member.name, response ?? .failed(PeerFailure("timed out")))
        }
        guard let peer = world.nodes.first(where: { $0.name == member.name }), canConnect(to: peer) else { return }
        guard !world.chance(world.lossRate) else { return }

        peer.after(world.latency()) { [unowned world] in
            request.complete(with: .status(peer.addingShellState(to: peer.snapshot.node.me)), after: world.latency())
        }
    }

    private func send(_ forward: Forward) {
        guard let peer = world.nodes.first(where: { $0.name == forward.node.name }), peer.isRunning else {
            deliver(.forwarded(forward, nil), after: world.latency())
            return
        }

        let request = PendingRequest<RefreshResponse>(from: self, within: forward.timeout.inSeconds) { response in
            .forwarded(forward, response)
        }
        guard canConnect(to: peer) else { return }

        // A node rejects requests for its previous process, except lookups. See `PeerRequest.isAddressed(to:)`.
        let isSameProcess = peer.core.state.me.incarnation == forward.node.incarnation
        guard isSameProcess || forward.request.reason == .lookup else {
            request.complete(with: nil, after: world.latency())
            return
        }
        peer.requestRefresh(forward.request, isForwarded: true) { [unowned world] response in
            if !world.chance(world.lossRate) {
                request.complete(with: response, after: world.latency())
            }
        }
    }
}

extension Event {
    /// The announced credential, if this event is a successful reply to `begin`.
    fileprivate var confirmedAnnouncement: CredentialID? {
        guard case .replied(.begin(let begin), .success(let reply)) = self else { return nil }
        return reply.writtenRecord?.call == begin.call ? begin.credentialID : nil
    }
}

extension FetchFailure {
    static let timeout = FetchFailure(.noResponse(detail: nil), contact: .failed)
    static let errorPage = FetchFailure(.unexpectedResponse(status: 502, byteCount: 150), contact: .reached)
    static let addressRejected = FetchFailure(rejectedWith: WeChatError(.addressRejected, errcode: 40164))
}
