import Basics
import FoundationEssentials

/// Decides what to claim for one subscriber, when to send it, and when to retry it.
///
/// It does no I/O and never reads the clock.
struct Lane {
    enum Source {
        case disk
        case redis
    }

    struct ClaimRequest {
        var claim: Claim
        let source: Source
        let allowance: CircuitBreaker.Allowance
        let time: Date
    }

    /// How often a busy node looks for due events.
    static let pollPeriod = Duration.milliseconds(100)
    /// After this many failures the lane pauses for the rest of the second, to avoid spinning while a subscriber is
    /// down.
    private static let maxFailuresPerSecond = 48
    /// Claims rotate through these priorities, so that no kind of event can starve another.
    private static let priorities: [(sources: [Source], first: Claim.Kind)] = [
        ([.redis, .disk], .new), ([.disk, .redis], .retries), ([.disk, .redis], .new), ([.redis, .disk], .retries),
    ]

    var breaker = CircuitBreaker()
    /// The claim whose events `add` is waiting for.
    var pendingClaim: ClaimRequest?
    private(set) var lastClaim = Date.distantPast
    /// Whether the last request timed out.
    private(set) var isHanging = false

    private var window = SendWindow<StoredEvent>()
    private var retries = RetrySpreader()
    private var priority = 0
    private var failureCount = 0
    /// The second that `failureCount` applies to.
    private var failureSecond = 0

    /// Whether nothing is being claimed, waiting to be sent, or in flight.
    var isIdle: Bool { pendingClaim == nil && window.isEmpty }

    /// The order in which the next claim tries the sources.
    var sources: [Source] {
        // Any event will do to test a connection, and claiming one in Redis writes nothing to the disk.
        breaker.isUnreachable ? [.redis, .disk] : Self.priorities[priority].sources
    }

    /// See `CircuitBreaker.allowance`.
    func allowance(at now: Date, rejectingCount: Int) -> CircuitBreaker.Allowance {
        breaker.allowance(at: now, inFlightCount: window.inFlightCount, rejectingCount: rejectingCount)
    }

    /// Returns the claim that would fill the window, with a limit of zero if the lane should wait.
    func nextClaim(at now: Date) -> Claim {
        let isBackingOff = failureCount >= Self.maxFailuresPerSecond && now.unixSeconds == failureSecond
        // A claim costs the store about the same for one event as for eight.
        let isWorthwhile = window.availableSlots >= window.size / 2 || now.hasPassed(Self.pollPeriod, since: lastClaim)
        let shouldClaim = pendingClaim == nil && isWorthwhile && !isBackingOff
        return Claim(limit: shouldClaim ? window.availableSlots : 0, first: Self.priorities[priority].first)
    }

    /// Adds the events that a claim returned.
    mutating func add(_ events: [StoredEvent], at now: Date) {
        let request = pendingClaim
        pendingClaim = nil
        lastClaim = now
        guard !events.isEmpty else { return }

        priority = (priority + 1) % Self.priorities.count
        window.add(events, receivedAt: \.receivedAt, at: now)
        if let request, case .probe(let kind) = request.allowance {
            breaker.recordProbe(kind, at: request.time)
        }
    }

    /// Returns the next event to send, if any.
    ///
    /// The event is in flight until you call `finish`.
    mutating func next(at now: Date) -> StoredEvent? {
        window.next(at: now)
    }

    /// Records the result of an attempt, and returns the delay before the next, which is zero after a delivery.
    @discardableResult
    mutating func finish(_ event: StoredEvent, failure: DeliveryFailure?, at now: Date) -> Duration {
        window.finish(event.id, isDelivered: failure == nil, at: now)
        breaker.record(failure, at: now)
        isHanging = failure == .timedOut
        guard failure != nil else {
            retries = RetrySpreader()
            return .zero
        }

        if now.unixSeconds != failureSecond {
            failureCount = 0
            failureSecond = now.unixSeconds
        }
        failureCount += 1
        return retries.delay(for: event, at: now)
    }
}
