import Basics
import FoundationEssentials

/// Holds back the events of a subscriber that is down, and probes it now and then.
///
/// It does no I/O and never reads the clock.
///
/// A subscriber is down if its last attempt failed, and none has succeeded for a while. If we could not connect, the
/// event cannot be the cause, so all events wait. Any other failure may be about that one event. Then only the retries
/// wait, and each new event still gets its first attempt.
///
/// A probe is the retry that has waited longest. If the subscriber is reachable, the newest event follows, because the
/// events that it always rejects pile up at the old end of its queue.
struct CircuitBreaker {
    /// The events that may be attempted.
    enum Allowance: Equatable {
        case all
        /// One event, preferably of this kind. Call `recordProbe` if there was any.
        case probe(Claim.Kind)
        case newEvents
        case nothing
    }

    private struct Outage {
        let start: Date
        let isUnreachable: Bool
        var lastProbe: Date
        /// Whether the last probe has yet to be followed by the newest event.
        var wantsNewest = false

        func isProbeDue(at now: Date) -> Bool {
            hasPassed(StoredEvent.backoff(since: start, now: lastProbe), since: lastProbe, at: now)
        }
    }

    /// How long a success keeps the breaker closed.
    ///
    /// This exceeds the longest backoff, so that every waiting event comes due, even behind many rejected ones.
    private static let gracePeriod = Duration.seconds(30)

    private var lastSuccess = Date.distantPast
    private var outage: Outage?

    /// Whether the last attempt could not connect.
    var isUnreachable: Bool { outage?.isUnreachable == true }

    func allowance(at now: Date) -> Allowance {
        guard let outage, Self.hasPassed(Self.gracePeriod, since: lastSuccess, at: now) else { return .all }

        if outage.isProbeDue(at: now) { return .probe(.retries) }
        if outage.wantsNewest { return .probe(.newest) }
        return outage.isUnreachable ? .nothing : .newEvents
    }

    mutating func recordProbe(_ kind: Claim.Kind, at now: Date) {
        guard var outage else { return }
        if kind == .newest {
            outage.wantsNewest = false
        } else {
            outage.lastProbe = now
            outage.wantsNewest = !outage.isUnreachable
        }
        self.outage = outage
    }

    /// Records the result of an attempt, where nil means that the event was delivered.
    mutating func record(_ failure: DeliveryFailure?, at now: Date) {
        guard let failure else {
            lastSuccess = now
            outage = nil
            return
        }
        // A subscriber that has started to accept connections deserves a fresh backoff.
        if outage?.isUnreachable != failure.isBeforeRequest {
            outage = Outage(start: now, isUnreachable: failure.isBeforeRequest, lastProbe: now)
        }
    }

    /// Allows the next probe immediately or, if the subscriber is reachable, an attempt for every event.
    mutating func retry(at now: Date) {
        outage?.lastProbe = .distantPast
        if outage?.isUnreachable == false {
            lastSuccess = now
        }
    }

    /// Also true if the clock was set back, which must not prolong a wait.
    private static func hasPassed(_ duration: Duration, since time: Date, at now: Date) -> Bool {
        now < time - 1 || now >= time + duration.inSeconds
    }
}

extension Claim {
    func restricted(to allowance: CircuitBreaker.Allowance) -> Claim {
        switch allowance {
        case .all: self
        case .probe(let kind): Claim(limit: min(limit, 1), duration: duration, first: kind)
        case .newEvents: Claim(limit: limit, duration: duration, first: .new, isExclusive: true)
        case .nothing: Claim(limit: 0)
        }
    }
}
