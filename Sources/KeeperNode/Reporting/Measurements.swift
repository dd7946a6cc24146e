import Basics
package import KeeperCore

/// What a node has counted since it started; its size does not depend on the number of apps.
package struct Measurements: Sendable {
    /// How long callers waited for the answer to a refresh.
    package var waits = Histogram()

    // Labelled counters start at zero, or Prometheus's `increase` would miss their first event.
    package private(set) var terms = zeros(Notice.TermEnd.allCases.map(\.rawValue))
    package private(set) var fetches = zeros(FetchCause.allCases.map(\.rawValue))
    package private(set) var forwardOutcomes = zeros(["token", "refused", "failed"])
    package private(set) var callOutcomes: [String: [String: Int]] = [:]
    package private(set) var heartbeats = Histogram(), calls = Histogram(), forwards = Histogram()
    package private(set) var failedHeartbeats = 0, lostLeases = 0, storeReplacements = 0, restorations = 0
    package private(set) var failedFetches = 0, unknownCalls = 0, earlyDeaths = 0, storedLate = 0

    package var fetchCount: Int { fetches.values.reduce(0, +) }

    package init() {}

    /// Counts something that the core has noted.
    package mutating func count(_ notice: Notice) {
        switch notice {
        case .tookLease(_, _, let previous): terms[previous.rawValue, default: 0] += 1
        case .lostLease: lostLeases += 1
        case .storeReplaced: storeReplacements += 1
        case .fetched(_, let credential, _): fetches[credential.cause.rawValue, default: 0] += 1
        case .fetchFailed(let fetch):
            failedFetches += 1
            if fetch.mayHaveRotated { unknownCalls += 1 }
        case .diedEarly: earlyDeaths += 1
        case .storedLate: storedLate += 1
        case .restored: restorations += 1
        case .resigned, .follows, .foundDead, .storeFailed, .storeRecovered: break
        }
    }

    /// Counts a finished heartbeat, call to WeChat or request to the leader.
    package mutating func count(_ action: Action, answeredBy event: Event, after duration: Duration) {
        let outcome =
            switch event {
            case .called(_, .issued), .probed(_, .alive), .probed(_, .dead): "done"
            case .called(_, .notSent): "not_sent"
            case .called(_, .unknown), .probed(_, .inconclusive): "unknown"
            case .forwarded(_, .token): "token"
            case .forwarded(_, nil), .forwarded(_, .noLeader): "failed"
            default: "refused"
            }
        func countCall(_ kind: String) {
            calls.note(duration)
            callOutcomes[kind, default: zeros(["done", "refused", "not_sent", "unknown"])][outcome, default: 0] += 1
        }
        switch action {
        case .send(.tick):
            heartbeats.note(duration)
            if case .replied(_, .failure) = event { failedHeartbeats += 1 }
        case .call(let call):
            switch call.kind {
            case .classic: countCall("classic")
            case .stable: countCall("stable")
            case .stableForced: countCall("stable_forced")
            case .wecom: countCall("wecom")
            case .ticket: countCall("ticket")
            }
        case .probe: countCall("probe")
        case .forward:
            forwards.note(duration)
            forwardOutcomes[outcome, default: 0] += 1
        default: break
        }
    }
}

private func zeros(_ labels: [String]) -> [String: Int] { Dictionary(uniqueKeysWithValues: labels.map { ($0, 0) }) }

/// Durations in fixed, cumulative buckets, so that the figures of several nodes can be added up.
package struct Histogram: Sendable {
    package static let limitsInSeconds = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20]

    package private(set) var buckets = limitsInSeconds.map { _ in 0 }
    package private(set) var count = 0
    package private(set) var sum = Duration.zero

    package mutating func note(_ duration: Duration) {
        for index in buckets.indices where duration.inSeconds <= Self.limitsInSeconds[index] { buckets[index] += 1 }
        count += 1
        sum += duration
    }
}
