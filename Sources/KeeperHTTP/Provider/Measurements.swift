public import KeeperCore

/// What a node has counted since it started; its size does not depend on the number of apps.
public struct Measurements: Equatable, Sendable {
    /// How long callers waited for the answer to a refresh.
    public var waits = Histogram()

    private(set) var ticks = Histogram()
    private(set) var failedTicks = 0
    private(set) var calls = Histogram()
    private(set) var callOutcomes = Tally<Call>()
    private(set) var forwards = Histogram()
    private(set) var forwardOutcomes = Tally<ForwardOutcome>()
    private(set) var terms = Tally<Notice.TermEnd>()
    private(set) var lostLeases = 0
    private(set) var storeReplacements = 0
    private(set) var fetched = Tally<Cause>()
    private(set) var failedFetches = 0
    private(set) var unknownCalls = 0
    private(set) var earlyDeaths = 0
    private(set) var storedLate = 0
    private(set) var restorations = 0

    /// All zero.
    public init() {}

    /// Counts something that the core has noted.
    public mutating func count(_ notice: Notice) {
        switch notice {
        case .tookLease(_, _, let previous): terms.note(previous)
        case .lostLease: lostLeases += 1
        case .storeReplaced: storeReplacements += 1
        case .fetched(_, let credential, _): fetched.note(credential.cause)
        case .fetchFailed(_, _, _, let mayHaveRotated, _, _):
            failedFetches += 1
            if mayHaveRotated { unknownCalls += 1 }
        case .diedEarly: earlyDeaths += 1
        case .storedLate: storedLate += 1
        case .restored: restorations += 1
        case .resigned, .follows, .storeFailed, .storeRecovered: break
        }
    }

    /// Counts a finished `send`, `call`, `probe` or `forward`.
    public mutating func count(_ action: Action, answeredBy event: Event, after duration: Duration) {
        switch (action, event) {
        case (.send(.tick), .replied(_, let result)):
            ticks.note(duration)
            if case .failure = result { failedTicks += 1 }
        case (.call(_, let kind, _), .called(_, let outcome)):
            calls.note(duration)
            callOutcomes.note(Call(kind: Call.Kind(kind), outcome: Call.Outcome(outcome)))
        case (.probe, .probed(_, let outcome)):
            calls.note(duration)
            callOutcomes.note(Call(kind: .probe, outcome: Call.Outcome(outcome)))
        case (.forward, .forwarded(_, let answer)):
            forwards.note(duration)
            forwardOutcomes.note(ForwardOutcome(answer))
        default: break
        }
    }

    /// The labels of a call to WeChat.
    struct Call: Hashable, CaseIterable {
        var kind: Kind
        var outcome: Outcome

        static let allCases = Kind.allCases.flatMap { kind in Outcome.allCases.map { Call(kind: kind, outcome: $0) } }

        enum Kind: String, CaseIterable {
            case classic, stable, wecom, ticket, probe
            case stableForced = "stable_forced"

            init(_ kind: CallKind) {
                switch kind {
                case .classic: self = .classic
                case .stable: self = .stable
                case .stableForced: self = .stableForced
                case .wecom: self = .wecom
                case .ticket: self = .ticket
                }
            }
        }

        enum Outcome: String, CaseIterable {
            case done, refused, unknown
            case notSent = "not_sent"

            init(_ outcome: CallOutcome) {
                switch outcome {
                case .issued: self = .done
                case .refused: self = .refused
                case .notSent: self = .notSent
                case .unknown: self = .unknown
                }
            }

            init(_ outcome: ProbeOutcome) {
                switch outcome {
                case .alive, .dead: self = .done
                case .refused: self = .refused
                case .inconclusive: self = .unknown
                }
            }
        }
    }

    /// The label of a request to the leader.
    enum ForwardOutcome: String, CaseIterable {
        case token, refused, failed

        init(_ answer: RefreshAnswer?) {
            switch answer {
            case .token: self = .token
            case nil, .noLeader: self = .failed
            default: self = .refused
            }
        }
    }
}

/// Durations in fixed buckets, so that the figures of several nodes can be added up.
public struct Histogram: Equatable, Sendable {
    static let limits: [Duration] = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 20_000].map {
        .milliseconds($0)
    }

    /// One bucket for each limit and one for the rest; not cumulative.
    private(set) var counts = [Int](repeating: 0, count: limits.count + 1)
    private(set) var sum = Duration.zero
    var total: Int { counts.reduce(0, +) }

    /// Adds one duration.
    public mutating func note(_ duration: Duration) {
        counts[Self.limits.firstIndex { duration <= $0 } ?? Self.limits.count] += 1
        sum += duration
    }
}

/// A counter for each case of `Kind`.
struct Tally<Kind: Hashable & CaseIterable & Sendable>: Equatable, Sendable {
    private var counts: [Kind: Int] = [:]

    var total: Int { counts.values.reduce(0, +) }
    subscript(kind: Kind) -> Int { counts[kind, default: 0] }
    mutating func note(_ kind: Kind) { counts[kind, default: 0] += 1 }
}
