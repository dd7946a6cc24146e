import Dispatch
import Synchronization

@testable import KeeperCore
@testable import KeeperHTTP

/// A node that answers as the test has told it to, and remembers what it was asked.
final class FakeProvider: CredentialProvider, Reconfiguring {
    struct State {
        var readings: [AppID: TokenReading] = [:]
        var answer = RefreshAnswer.noLeader
        var health = NodeHealth.example()
        var status = NodeStatus.example()
        /// `status()` blocks until this group is empty.
        var statusGate = DispatchGroup()
        var measurements = Measurements.example
        var stepDown = StepDownOutcome.timedOut
        var stepDowns = 0
        var history: Result<History, StoreError> = .success(History())
        /// Which histories were asked for.
        var questions: [Question] = []
        /// Orders that are to be remembered.
        var notes: [AuditRecord] = []
        var idleTime: Duration = .zero
        var reload: Result<Reload, ReloadRefusal> = .failure(ReloadRefusal(problems: []))
        var asked: [Asked] = []
        var traces: [TraceID?] = []
        var changes: UInt64 = 0
        var statusCount = 0
        var reads = 0
        /// How long a reading stays as it is, unless the test changes something.
        var lasts: Duration = .seconds(1)
    }

    struct Asked: Equatable {
        var app: AppID
        var reason: RefreshRequest.Reason
        var isForwarded: Bool
    }

    struct Question: Equatable {
        var app: AppID?
        var most: Int
    }

    /// A value for each refresh that is held.
    let held: AsyncStream<Void>
    /// A value for each held refresh whose task was cancelled.
    let givenUp: AsyncStream<Void>
    private let held_: AsyncStream<Void>.Continuation
    private let givenUp_: AsyncStream<Void>.Continuation
    private let holds: Bool
    private let state = Mutex(State())

    /// - Parameter holds: whether a refresh is held until its task is cancelled.
    init(holds: Bool = false) {
        self.holds = holds
        (held, held_) = AsyncStream.makeStream()
        (givenUp, givenUp_) = AsyncStream.makeStream()
    }

    func change(_ work: (inout State) -> Void) {
        state.withLock {
            work(&$0)
            $0.changes += 1
        }
    }

    var asked: [Asked] { state.withLock { $0.asked } }
    var traces: [TraceID?] { state.withLock { $0.traces } }
    var stepDowns: Int { state.withLock { $0.stepDowns } }
    var questions: [Question] { state.withLock { $0.questions } }
    var notes: [AuditRecord] { state.withLock { $0.notes } }

    /// The app that reads this token.
    func owner(of token: Token) -> AppID? {
        state.withLock { state in
            state.readings.first { _, reading in
                if case .token(let served, _) = reading { served.credential.token == token } else { false }
            }?.key
        }
    }

    var isDraining: Bool { state.withLock { $0.health.reasonsNotReady.contains(.draining) } }

    func reload() async throws(ReloadRefusal) -> Reload { try state.withLock { $0.reload }.get() }

    func read(_ app: AppID) -> TokenReading {
        state.withLock { state in
            state.reads += 1
            guard case .token(let reading, _) = state.readings[app] else { return state.readings[app] ?? .unknownApp }
            return .token(reading, until: .now + state.lasts)
        }
    }

    /// How often anything was read.
    var reads: Int { state.withLock { $0.reads } }

    var readGeneration: UInt64 { state.withLock { $0.changes } }

    /// Like a real node, it publishes a new token before it answers with it.
    func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshAnswer {
        let answer = state.withLock { state in
            state.asked.append(Asked(app: request.app, reason: request.reason, isForwarded: isForwarded))
            state.traces.append(request.trace.flatMap { TraceID($0) })
            return state.answer
        }
        if case .token(let credential, _, refreshed: true, _) = answer {
            change { $0.readings[request.app] = .example(credential.token.secret, expiresIn: 7199) }
        }
        guard holds else { return answer }
        held_.yield()
        let (never, _) = AsyncStream.makeStream(of: Never.self)
        for await _ in never {}  // ends when the task is cancelled
        givenUp_.yield()
        return .timedOut
    }

    func role() -> NodeHealth.Role { state.withLock { $0.health.role } }
    func health() -> NodeHealth { state.withLock { $0.health } }
    func status() -> NodeStatus {
        state.withLock { $0.statusCount += 1 }
        state.withLock { $0.statusGate }.wait()
        return state.withLock { $0.status }
    }
    /// How often the whole status was asked for.
    var statusCount: Int { state.withLock { $0.statusCount } }
    func idleTime() -> Duration { state.withLock { $0.idleTime } }
    func measurements() -> Measurements { state.withLock { $0.measurements } }
    func history(of app: AppID?, most: Int) async throws(StoreError) -> History {
        try state.withLock { state in
            state.questions.append(Question(app: app, most: most))
            return state.history
        }.get()
    }
    func note(_ order: AuditRecord, at moment: ContinuousClock.Instant) { state.withLock { $0.notes.append(order) } }
    func stepDown() async -> StepDownOutcome {
        state.withLock { state in
            state.stepDowns += 1
            return state.stepDown
        }
    }
}

extension Member {
    static func example(_ node: String = "a", address: String = "http://10.0.0.11:2130") -> Member {
        Member(name: NodeName(node), incarnation: 0xF123_4567_89AB_CDEF, address: address)
    }
}

extension NodeHealth {
    static func example(
        role: Role = .leader, epoch: UInt64 = 7, notReady: [ReasonNotReady] = [], ill: [AppStatus] = []
    ) -> NodeHealth {
        NodeHealth(
            node: NodeName("a"), role: role, leader: NodeName(role == .leader ? "a" : "b"), epoch: epoch,
            leaseLeft: role == .leader ? .milliseconds(4250) : nil, isStoreReachable: true,
            syncAge: .milliseconds(310), reasonsNotReady: notReady, isStale: false, appCount: 3,
            ill: ill, illCount: ill.count)
    }
}

extension NodeStatus {
    static func example(apps: [AppStatus] = [.example("wx1")]) -> NodeStatus {
        let members = ["a", "b", "c"].enumerated().map { index, name in
            SeenMember(.example(name, address: "http://10.0.0.1\(index + 1):2130"), silence: .milliseconds(100 * index))
        }
        return NodeStatus(
            health: .example(ill: apps.filter { !$0.isWell }), me: .example(), uptime: .seconds(18_079),
            members: members, apps: apps, alarms: [])
    }
}

extension AppStatus {
    static func example(
        _ app: String, left: Duration? = .seconds(6734), isInDoubt: Bool = false, trouble: Trouble? = nil
    ) -> AppStatus {
        AppStatus(
            app: AppID(app), line: .stable, version: 41, epoch: 7, fingerprint: Fingerprint("9f86d081884c7d65"),
            left: left, life: .seconds(7200), age: .seconds(466), isInDoubt: isInDoubt, trouble: trouble,
            nextAttempt: .seconds(3134), rotationsToday: 5)
    }
}

extension Credential {
    static func example(_ token: String = "TOKEN") -> Credential {
        Credential(
            version: 41, epoch: 7, token: Token(token), fingerprint: World.secret.fingerprint(of: Token(token)),
            earlier: [Fingerprint("9f86d081884c7d65")], life: .seconds(7200), fetchedAt: .seconds(1_795_813_181.237),
            expiresAt: .seconds(1_795_820_381.237), line: .stable, cause: .due)
    }
}

extension TokenReading {
    static func example(_ token: String, expiresIn: Int64, isStale: Bool = false) -> TokenReading {
        .token(Reading(credential: .example(token), expiresIn: expiresIn, isStale: isStale, until: .never), until: .now)
    }
}

extension RefreshAnswer {
    static func example(_ token: String, refreshed: Bool = true, stillValid: Bool = false) -> RefreshAnswer {
        .token(.example(token), time: .seconds(1_795_813_182), refreshed: refreshed, stillValid: stillValid)
    }
}

extension RefreshRequest.Reason {
    static func report(of token: String) -> Self { .report(World.secret.fingerprint(of: Token(token))) }
}

extension Measurements {
    /// Every counter has a different value, so that no two can be confused.
    static let example: Measurements = {
        var measured = Measurements()
        let (app, trouble) = (AppID("wx1"), Trouble(summary: "timed out"))
        let notices: [(Notice, Int)] = [
            (.tookLease(7, from: nil, .expired), 1), (.fetched(app, .example(), took: .zero), 12), (.lostLease(7), 9),
            (.fetchFailed(app, .due, trouble, mayHaveRotated: true, failures: 1, retryAfter: .zero), 2),
            (.fetchFailed(app, .due, trouble, mayHaveRotated: false, failures: 1, retryAfter: .zero), 1),
            (.storeReplaced, 5), (.storedLate(app), 6), (.diedEarly(app, errcode: nil), 7), (.restored(app), 8),
        ]
        for (notice, times) in notices { for _ in 0..<times { measured.count(notice) } }
        let tick = StoreCommand.tick(Tick(member: .example()))
        let forward = Forward(request: RefreshRequest(app: app, reason: .order), leader: .example(), sentAt: .origin)
        let actions: [(Action, Event, Int)] = [
            (.send(tick), .replied(to: tick, .success(StoreReply(server: 1, time: .origin))), 1200),
            (.send(tick), .replied(to: tick, .failure(.timedOut)), 11),
            (.forward(forward), .forwarded(forward, nil), 10),
            (.call(app, .stable, deadline: .never), .called(app, .notSent(trouble)), 13),
            (.probe(app, Token("T"), deadline: .never), .probed(app, .dead(errcode: 40001)), 14),
        ]
        for (action, event, times) in actions {
            for _ in 0..<times { measured.count(action, answeredBy: event, after: .zero) }
        }
        for milliseconds in [1, 3, 70, 30_000] { measured.waits.note(.milliseconds(milliseconds)) }
        return measured
    }()
}
