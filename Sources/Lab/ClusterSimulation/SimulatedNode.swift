import Basics
import KeeperCore

/// A machine with a clock of its own, and the simulation's shell around `Node`.
final class SimulatedNode {
    let name: NodeName
    let schedule: Schedule
    var apps: [CredentialSpec]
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

    private unowned let world: World
    private let clockRate: Double
    private var core: Node
    private(set) var isRunning = false
    /// Counts starts and deaths, so that nothing meant for one process reaches the next.
    private var life = 0
    private var startedAt = 0.0
    private var wakeUp = Instant.never
    private var served: Snapshot
    private var callers: [WaiterID: (RefreshAnswer) -> Void] = [:]
    private var lastCaller: WaiterID = 0
    /// The app whose announcement Redis has confirmed in the event that is being handled.
    private var announced: CredentialID?

    init(_ name: NodeName, apps: [CredentialSpec], schedule: Schedule, in world: World) {
        (self.name, self.apps, self.schedule, self.world) = (name, apps, schedule, world)
        clockRate = world.between(0.995, 1.005)
        core = Self.process(name, apps, schedule, seed: 0)
        served = core.snapshot
    }

    var now: Instant { .seconds((world.now - startedAt) * clockRate) }
    var isLeader: Bool { isRunning && core.state.isLeader(at: now) }
    var reachesRedis: Bool { world.now >= max(cutOffUntil, cutFromRedisUntil) }
    var reachesPeers: Bool { world.now >= max(cutOffUntil, cutFromPeersUntil) }
    var snapshot: Snapshot {
        var snapshot = served
        snapshot.node = core.state
        return snapshot
    }

    var isHealthy: Bool {
        guard isRunning, callers.isEmpty, served.credentials.values.allSatisfy(isNewest) else { return false }
        let health = snapshot.health(at: now)
        return health.isReady && !health.isStale && health.unhealthyAppCount == 0
    }

    /// What `GET /token` would answer.
    func read(_ app: CredentialID) -> Reading? {
        served.credentials[app]?.reading(staleAt: core.state.staleAt, at: now)
    }

    /// Whether it serves a credential for `app` that WeChat accepts.
    func serves(_ app: CredentialID) -> Bool {
        guard let reading = read(app) else { return false }
        return world.weChat.accepts(reading.credential.token, at: world.now)
    }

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
        (life, startedAt, wakeUp) = (life + 1, world.now, .never)
        core = Self.process(name, apps, schedule, seed: world.random.next())
        (isRunning, served) = (true, core.snapshot)
        deliver(.woke, after: world.latency())
    }

    func kill() {
        (isRunning, life, frozenUntil, callers, served) = (
            false, life + 1, 0, [:], Snapshot(node: core.state, credentials: [])
        )
    }

    private static func process(_ name: NodeName, _ apps: [CredentialSpec], _ schedule: Schedule, seed: UInt64) -> Node
    {
        let me = Member(name: name, incarnation: seed | 1, address: name.rawValue)
        return Node(me: me, apps: apps.grouped, schedule: schedule, seed: seed) { Fingerprint($0.secret) }
    }

    /// Runs `work` in the current process, as soon after `delay` as that is not frozen.
    func after(_ delay: Double, life: Int? = nil, _ work: @escaping () -> Void) {
        let life = life ?? self.life
        world.after(delay) { [self] in
            guard life == self.life, isRunning else { return }
            // What piles up during a freeze comes out in any order.
            if world.now < frozenUntil { after(frozenUntil - world.now + world.latency(), work) } else { work() }
        }
    }

    func deliver(_ event: Event, after delay: Double = 0) { after(delay) { self.handle(event) } }

    func ask(_ request: RefreshRequest, isForwarded: Bool = false, then: @escaping (RefreshAnswer) -> Void) {
        after(0) { [self] in
            let limit = world.now + Schedule.maxRefreshWait.inSeconds / clockRate
            lastCaller += 1
            callers[lastCaller] = { [unowned self] answer in
                world.expect(world.now < max(limit, frozenUntil) + 0.1, "\(name) kept a caller waiting too long")
                if case .token(let grant) = answer, !grant.isStillValid {
                    world.expect(
                        request.reason != .report(grant.credential.fingerprint),
                        "\(name) handed back a reported token unchecked"
                    )
                }
                then(answer)
            }
            handle(.asked(lastCaller, request, isForwarded: isForwarded))
        }
    }

    func handle(_ event: Event) {
        // A confirmation is good only for a call that follows it at once.
        announced = nil
        if case .replied(.begin(let begin), .success(let reply)) = event,
            reply.writtenRecord?.call == begin.call
        {
            announced = begin.credentialID
        }
        for action in core.handle(event, at: now) { perform(action) }
        if core.hasLeft {
            kill()
            return world.after(world.between(1, 5), start)
        }
        let next = core.nextWakeUp
        guard next < wakeUp else { return }
        wakeUp = next
        after(seconds(until: next) + 1e-5) { [self] in
            guard wakeUp == next else { return }
            wakeUp = .never
            handle(.woke)
        }
    }

    private func seconds(until time: Instant) -> Double { (time - now).inSeconds / clockRate }

    // MARK: Actions

    private func perform(_ action: Action) {
        world.observer?(self, action)
        switch action {
        case .send(let command):
            let exchange =
                Exchange(self, within: seconds(until: now + schedule.commandTimeout)) {
                    .replied(to: command, $0.map { .success($0) } ?? .failure(.timedOut))
                } as Exchange<StoreReply>
            world.send(command, from: self, exchange)
            if case .begin = command, let length = freezeAtNextAnnouncement.take() { frozenUntil = world.now + length }
        case .call(let request):
            let app = request.credentialID
            let kind = request.kind
            world.expect(!kind.rotates || announced == app, "\(name) rotates \(app) without Redis")
            call(app, kind, deadline: request.deadline)
        case .probe(let probe):
            after(world.between(0.01, 0.2)) { [self] in
                let outcome = obstacle.map { .inconclusive($0) } ?? world.weChat.probe(probe.token, at: world.now)
                deliver(.probed(probe.credentialID, outcome), after: world.latency())
            }
        case .forward(let forward): self.forward(forward)
        case .answer(let caller, let answer):
            world.expect(callers[caller] != nil, "\(name) answered a caller twice")
            callers.removeValue(forKey: caller)?(answer)
        case .publish(let state):
            check(state)
            served.apply(action)
        case .publishAll(let states):
            states.forEach(check)
            served.apply(action)
        case .unpublish: served.apply(action)
        case .note: break
        }
    }

    private func call(_ app: CredentialID, _ kind: CallKind, deadline: Instant) {
        after(world.between(0.005, 0.1)) { [self] in
            if let obstacle, obstacle.contact == .addressRejected {
                return handle(.called(app, .refused(Refusal(failure: obstacle, reaction: .slowly))))
            }
            if hasWrongSecret { return handle(.called(app, .refused(Refusal(errcode: 40125, .stop)))) }
            guard now < deadline, obstacle == nil else { return handle(.called(app, .notSent(.timeout))) }
            let exchange = Exchange(self, within: seconds(until: deadline)) { .called(app, $0 ?? .unknown(.timeout)) }
            world.call(app, kind, from: self, exchange)
        }
    }

    private func forward(_ forward: Forward) {
        guard let leader = world.nodes.first(where: { $0.name == forward.node.name }), leader.isRunning else {
            return deliver(.forwarded(forward, nil), after: world.latency())
        }
        let exchange = Exchange(self, within: forward.timeout.inSeconds) { .forwarded(forward, $0) }
        guard reachesPeers, leader.reachesPeers else { return }
        // A request is sealed for one process.
        guard leader.core.state.me.incarnation == forward.node.incarnation else {
            return exchange.answer(nil, after: world.latency())
        }
        leader.ask(forward.request, isForwarded: true) { [unowned world] answer in
            if !world.chance(world.loss) { exchange.answer(answer, after: world.latency()) }
        }
    }

    private func check(_ new: CredentialState) {
        guard let old = served.credentials[new.id], old.spec == new.spec else { return }
        let (version, oldVersion) = (new.credential?.version ?? 0, old.credential?.version ?? 0)
        let hasVersions = new.credential?.isProvisional != true && old.credential?.isProvisional != true
        if hasVersions {
            world.expect(version >= oldVersion, "\(name) went back to an older \(new.id)")
        } else if let previous = old.credential, let next = new.credential, now < previous.expiresAt {
            // Versions follow Redis's clock, so after it was set back an old record can outrank the leader's result.
            let mayBeMisordered = !next.isProvisional && !world.expects.trueExpiry
            world.expect(
                mayBeMisordered || !world.weChat.hasIssued(next.token, before: previous.token),
                "\(name) went back to an older \(new.id) without a version"
            )
        }
        if world.expects.noRotation, old.credential != nil {
            let works = new.reading(staleAt: .never, at: now).map {
                world.weChat.accepts($0.credential.token, at: world.now)
            }
            world.expect(works == true, "\(name) stopped serving a working \(new.id)")
        }
        let isNew = hasVersions ? version > oldVersion : new.credential != old.credential
        guard isNew, world.expects.trueExpiry, let credential = new.credential else { return }
        // Clocks drift, and a ticket of unknown age is trusted for a twelfth of its nominal life.
        let slack = 0.5 + world.weChat.life * (new.spec.tokenType.isTicket ? 0.1 : 0.01)
        world.expect(
            world.now + seconds(until: credential.expiresAt) <= world.weChat.expiry(of: credential.token) + slack,
            "\(name) promises \(new.id) for longer than it lives"
        )
    }

    /// A request that ends with exactly one event: its answer or its time-out.
    final class Exchange<Answer> {
        let deadline: Double
        private unowned let node: SimulatedNode
        private let life: Int
        private var event: ((Answer?) -> Event)?

        init(_ node: SimulatedNode, within limit: Double, event: @escaping (Answer?) -> Event) {
            (self.node, life, self.event, deadline) = (node, node.life, event, node.world.now + limit)
            answer(nil, after: limit)
        }

        func answer(_ answer: Answer?, after delay: Double) {
            node.after(delay, life: life) { [self] in
                if let event = event.take() { node.handle(event(answer)) }
            }
        }
    }
}

extension FetchFailure {
    static let timeout = FetchFailure(.noAnswer(detail: nil), contact: .failed)
    static let addressRejected = FetchFailure(refusedWith: WeChatError(.addressRejected, errcode: 40164))
}

extension [CredentialSpec] {
    /// The apps that have these tokens and tickets.
    var grouped: [App] {
        let all = Set(map(\.id))
        return filter { $0.id.parent == nil }.map { key in
            let tickets = TicketType.allCases.filter { all.contains(CredentialID(key.id.app, ticket: $0)) }
            return App(id: key.id.app, secret: Secret(""), tokenType: key.tokenType, tickets: tickets)
        }
    }
}
