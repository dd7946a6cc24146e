import Basics
import FoundationEssentials

/// Holds back the events of a subscriber that is down, and probes it with single events.
///
/// It does no I/O and never reads the clock.
///
/// A subscriber is down if its last attempt failed, and none has succeeded for a while. There are two cases:
///
/// - We could not connect. The event cannot be the cause, so all events wait, and the probes back off.
/// - The subscriber is *rejecting*. Any such failure may be about that one event, so each new event still gets its first
///   attempt, and the probes work through the retries at a steady pace. Now and then the newest event goes first,
///   because the events that are always rejected pile up at the old end of the queue.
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
        var lastFailure: DeliveryFailure
        var lastProbe: Date
        var lastProbeOfNewest: Date

        var isUnreachable: Bool { lastFailure.isBeforeRequest }

        func hasBackedOff(since probe: Date, at now: Date) -> Bool {
            now.hasPassed(StoredEvent.backoff(since: start, now: probe), since: probe)
        }
    }

    /// How long a sign of life keeps the breaker closed.
    ///
    /// This exceeds the longest backoff, so that every waiting event comes due, even behind many rejected ones.
    private static let gracePeriod = Duration.seconds(30)
    /// The pace of probes for a rejecting subscriber: just under the half second at which the scheduler wakes for them.
    private static let minProbeInterval = Duration.milliseconds(450)
    /// The pace that all rejecting subscribers share, so that hundreds of them cost little more than a few.
    private static let sharedProbeInterval = Duration.milliseconds(50)
    /// Probes that hang must leave room in the smallest `SendWindow` for new events.
    private static let maxInFlight = 3

    private var lastSignOfLife = Date.distantPast
    private var lastErrorFromProgram = Date.distantPast
    private var outage: Outage?

    /// Whether the last attempt could not connect.
    var isUnreachable: Bool { outage?.isUnreachable == true }

    /// Whether the subscriber is down although it accepts connections.
    func isRejecting(at now: Date) -> Bool {
        currentOutage(at: now)?.isUnreachable == false
    }

    /// Returns the events that may be attempted now.
    ///
    /// `rejectingCount` is how many rejecting subscribers this node is probing.
    func allowance(at now: Date, inFlightCount: Int = 0, rejectingCount: Int = 1) -> Allowance {
        guard let outage = currentOutage(at: now) else { return .all }
        let hasBackedOff = outage.hasBackedOff(since: outage.lastProbe, at: now)
        if outage.isUnreachable { return hasBackedOff ? .probe(.retries) : .nothing }

        let interval = max(Self.minProbeInterval, Self.sharedProbeInterval * rejectingCount)
        let isProbeDue = hasBackedOff || now.hasPassed(interval, since: outage.lastProbe)
        guard isProbeDue, inFlightCount < Self.maxInFlight else { return .newEvents }

        let wasLastProbeNewest = outage.lastProbeOfNewest == outage.lastProbe
        let isNewestDue = !wasLastProbeNewest && outage.hasBackedOff(since: outage.lastProbeOfNewest, at: now)
        return .probe(isNewestDue ? .newest : .retries)
    }

    mutating func recordProbe(_ kind: Claim.Kind, at now: Date) {
        outage?.lastProbe = now
        if kind == .newest {
            outage?.lastProbeOfNewest = now
        }
    }

    /// Records the result of an attempt, where nil means that the event was delivered.
    mutating func record(_ failure: DeliveryFailure?, at now: Date) {
        guard let failure else {
            lastSignOfLife = now
            outage = nil
            return
        }
        if failure.isFromProgram {
            // A program that responds after a silence is back, even though it does not want this event.
            let wasSilent = outage?.lastFailure.isFromProgram == false
            if wasSilent, now.hasPassed(Self.gracePeriod, since: lastErrorFromProgram) {
                lastSignOfLife = now
            }
            lastErrorFromProgram = now
        }
        if outage?.isUnreachable == failure.isBeforeRequest {
            outage?.lastFailure = failure
        } else {
            // A subscriber that has started or stopped accepting connections deserves a fresh backoff.
            outage = Outage(start: now, lastFailure: failure, lastProbe: now, lastProbeOfNewest: now)
        }
    }

    /// Allows the next probe immediately or, if the subscriber is reachable, an attempt for every event.
    mutating func retry(at now: Date) {
        outage?.lastProbe = .distantPast
        if outage?.isUnreachable == false {
            lastSignOfLife = now
        }
    }

    private func currentOutage(at now: Date) -> Outage? {
        now.hasPassed(Self.gracePeriod, since: lastSignOfLife) ? outage : nil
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

extension Date {
    /// Whether `duration` has passed since `start`, or the clock was set back, which must not prolong a wait.
    func hasPassed(_ duration: Duration, since start: Date) -> Bool {
        self < start - 1 || self >= start + duration.inSeconds
    }
}
