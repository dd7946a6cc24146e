import Basics
import KeeperCore

/// A machine with a clock of its own, and the simulation's shell around `Node`.
final class SimulatedNode {
    let name: NodeName
    let schedule: Schedule
    unowned let world: World
    /// What its configuration file lists.
    var credentials: [CredentialSpec]

    // Faults; the times are in true time.
    var frozenUntil = 0.0
    /// For how long it freezes just after its next `begin`.
    var freezeAtNextAnnouncement: Double?
    /// Until then it reaches neither Redis nor other nodes.
    var cutOffUntil = 0.0
    var cutFromRedisUntil = 0.0
    var cutFromPeersUntil = 0.0
    /// Until then its commands run, but their replies are lost.
    var deafUntil = 0.0
    /// What keeps its calls from WeChat, if anything does.
    var obstacle: FetchFailure?
    var hasWrongSecret = false

    private(set) var isRunning = false
    /// Counts starts and deaths, so that nothing meant for one process reaches the next.
    private(set) var generation = 0
    /// What the process has published; it has no credentials while none is running.
    private(set) var snapshot: Snapshot

    private let clockRate: Double
    private var core: Node
    private var startedAt = 0.0
    private var wakeUp = Instant.never
    private var callers: [WaiterID: (RefreshAnswer) -> Void] = [:]
    private var lastCaller: WaiterID = 0
    /// The credential whose announcement Redis has confirmed in the event that is being handled.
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
    var reachesRedis: Bool { world.now >= max(cutOffUntil, cutFromRedisUntil) }
    var reachesPeers: Bool { world.now >= max(cutOffUntil, cutFromPeersUntil) }
    var health: NodeHealth { snapshot.health(at: now) }

    /// Whether it has fully recovered: no caller waits, and it is ready and serves WeChat's newest credentials.
    var isHealthy: Bool {
        guard isRunning, callers.isEmpty else { return false }
        guard credentials.allSatisfy({ snapshot.credentials[$0.id] != nil }) else { return false }
        guard snapshot.credentials.values.allSatisfy(isNewest) else { return false }
        let health = health
        return health.isReady && !health.isStale && health.unhealthyAppCount == 0
    }

    /// What `GET /token` would answer; nil for an error.
    func read(_ id: CredentialID) -> Reading? {
        guard case .token(let reading) = snapshot.read(id, at: now) else { return nil }
        return reading
    }

    /// Whether it serves a credential that WeChat accepts.
    func serves(_ id: CredentialID) -> Bool {
        guard let reading = read(id) else { return false }
        return world.weChat.accepts(reading.credential.token, at: world.now)
    }

    /// The true time that passes until the process's clock reads `time`.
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
        deliver(.woke, after: world.latency())
    }

    func kill() {
        isRunning = false
        generation += 1
        frozenUntil = 0
        callers = [:]
        snapshot = Snapshot(node: core.state, credentials: [])
    }

    private static func makeCore(
        _ name: NodeName,
        _ credentials: [CredentialSpec],
        _ schedule: Schedule,
        seed: UInt64
    ) -> Node {
        let me = Member(name: name, incarnation: seed | 1, address: name.rawValue)
        return Node(me: me, apps: credentials.apps, schedule: schedule, seed: seed) { Fingerprint($0.secret) }
    }

    /// Runs `work` in the current process, or the one of `generation`, as soon after `delay` as that is not frozen.
    func after(_ delay: Double, generation: Int? = nil, _ work: @escaping () -> Void) {
        let generation = generation ?? self.generation
        world.after(delay) { [self] in
            guard generation == self.generation, isRunning else { return }
            if world.now < frozenUntil {
                // What piles up during a freeze comes out in any order.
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

    /// Sends a caller's request; `receive` is not called if the process dies first.
    func ask(
        _ request: RefreshRequest,
        isForwarded: Bool = false,
        then receive: @escaping (RefreshAnswer) -> Void = { _ in }
    ) {
        after(0) { [self] in
            let deadline = world.now + Schedule.maxRefreshWait.inSeconds / clockRate
            lastCaller += 1
            callers[lastCaller] = { [unowned self] answer in
                check(answer, to: request, deadline: deadline)
                receive(answer)
            }
            handle(.asked(lastCaller, request, isForwarded: isForwarded))
        }
    }

    func handle(_ event: Event) {
        // A confirmation is good only for a call that follows it at once.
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

    /// Like the real loop, this only ever moves the timer to an earlier moment.
    private func setTimer(to moment: Instant) {
        guard moment < wakeUp else { return }
        wakeUp = moment
        // Rounding must not wake the core just before its time.
        after(seconds(until: moment) + 1e-5) { [self] in
            guard wakeUp == moment else { return }
            wakeUp = .never
            handle(.woke)
        }
    }

    // MARK: Actions

    private func perform(_ action: Action) {
        switch action {
        case .send(let command):
            send(command)
        case .call(let call):
            let isAllowed = !call.kind.rotates || announced == call.credentialID
            world.expect(isAllowed, "\(name) rotates \(call.credentialID) without Redis")
            after(world.between(0.005, 0.1)) { self.make(call) }
        case .probe(let probe):
            after(world.between(0.01, 0.2)) { self.make(probe) }
        case .forward(let forward):
            send(forward)
        case .answer(let caller, let answer):
            let receive = callers.removeValue(forKey: caller)
            world.expect(receive != nil, "\(name) answered a caller twice")
            receive?(answer)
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
        if let obstacle, obstacle.contact == .addressRejected {
            handle(.called(id, .refused(Refusal(failure: obstacle, reaction: .slowly))))
        } else if hasWrongSecret {
            handle(.called(id, .refused(Refusal(errcode: 40125, .stop))))
        } else if obstacle != nil || now >= call.deadline {
            handle(.called(id, .notSent(.timeout)))
        } else {
            let request = PendingRequest<CallOutcome>(from: self, within: seconds(until: call.deadline)) { outcome in
                .called(id, outcome ?? .unknown(.timeout))
            }
            world.carry(call, from: self, request)
        }
    }

    private func make(_ probe: Action.Probe) {
        let outcome = obstacle.map(ProbeOutcome.inconclusive) ?? world.weChat.probe(probe.token, at: world.now)
        deliver(.probed(probe.credentialID, outcome), after: world.latency())
    }

    private func send(_ forward: Forward) {
        guard let peer = world.nodes.first(where: { $0.name == forward.node.name }), peer.isRunning else {
            deliver(.forwarded(forward, nil), after: world.latency())
            return
        }

        let request = PendingRequest<RefreshAnswer>(from: self, within: forward.timeout.inSeconds) { answer in
            .forwarded(forward, answer)
        }
        guard reachesPeers, peer.reachesPeers else { return }

        // A request is sealed for one process.
        guard peer.core.state.me.incarnation == forward.node.incarnation else {
            request.answer(nil, after: world.latency())
            return
        }
        peer.ask(forward.request, isForwarded: true) { [unowned world] answer in
            if !world.chance(world.loss) {
                request.answer(answer, after: world.latency())
            }
        }
    }
}

extension Event {
    /// The credential whose `begin` has succeeded, if that is what the event says.
    fileprivate var confirmedAnnouncement: CredentialID? {
        guard case .replied(.begin(let begin), .success(let reply)) = self else { return nil }
        return reply.writtenRecord?.call == begin.call ? begin.credentialID : nil
    }
}

extension FetchFailure {
    static let timeout = FetchFailure(.noAnswer(detail: nil), contact: .failed)
    static let addressRejected = FetchFailure(refusedWith: WeChatError(.addressRejected, errcode: 40164))
}
