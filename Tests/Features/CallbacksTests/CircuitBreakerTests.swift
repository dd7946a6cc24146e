import FoundationEssentials
import Testing

@testable import Callbacks

@Suite struct CircuitBreakerTests {
    private let start = Date(timeIntervalSince1970: 1_800_000_000)

    /// Fails every probe for an hour, and returns the breaker and the seconds at which it allowed them.
    private func outage(_ failure: DeliveryFailure) -> (breaker: CircuitBreaker, probes: [Int]) {
        var breaker = CircuitBreaker()
        breaker.record(failure, at: start)
        var probes: [Int] = []
        for second in 0...3600 {
            let now = start + Double(second)
            guard case .probe = breaker.allowance(at: now) else { continue }
            probes.append(second)
            while case .probe(let kind) = breaker.allowance(at: now) {
                breaker.recordProbe(kind, at: now)
                breaker.record(failure, at: now)
            }
        }
        return (breaker, probes)
    }

    @Test func `probes of an unreachable subscriber are one second apart at first, and then 25`() {
        let probes = outage(.noConnection).probes
        let gaps = zip(probes.dropFirst(), probes).map(-)

        #expect(probes.first == 1)
        #expect(gaps.max() == 25)
        #expect(probes.count < 160)
    }

    @Test func `an unreachable subscriber gets nothing but probes of one event`() {
        var breaker = CircuitBreaker()
        breaker.record(.noConnection, at: start)

        #expect(breaker.allowance(at: start) == .nothing)
        #expect(breaker.allowance(at: start + 1) == .probe(.retries))
        breaker.recordProbe(.retries, at: start + 1)
        #expect(breaker.allowance(at: start + 1) == .nothing)
    }

    @Test(arguments: [DeliveryFailure.status(500), .broken, .timedOut, .unreadable])
    func `a rejected event holds up neither new events nor a probe`(failure: DeliveryFailure) {
        var breaker = CircuitBreaker()
        breaker.record(failure, at: start + 3600)

        #expect(breaker.allowance(at: start + 3600) == .newEvents)
        #expect(breaker.allowance(at: start + 3601) == .probe(.retries))
    }

    @Test func `after a success, failures hold nothing back for 30 seconds`() {
        var breaker = outage(.status(500)).breaker
        breaker.record(nil, at: start + 3600)
        breaker.record(.status(500), at: start + 3601)

        #expect(breaker.allowance(at: start + 3629) == .all)
        #expect(breaker.allowance(at: start + 3630) != .all)
    }

    @Test func `an operator's retry ends the wait`() {
        var breaker = CircuitBreaker()
        breaker.record(.noConnection, at: start)
        breaker.retry(at: start)

        #expect(breaker.allowance(at: start) == .probe(.retries))
    }

    @Test func `an operator's retry releases every event of a subscriber that responds`() {
        var breaker = outage(.status(500)).breaker
        breaker.retry(at: start + 3600)

        #expect(breaker.allowance(at: start + 3601) == .all)
    }

    @Test func `the newest event takes one probe, and then the other retries continue`() {
        var breaker = outage(.status(500)).breaker
        breaker.recordProbe(.retries, at: start + 3700)
        breaker.record(.status(500), at: start + 3700)

        #expect(breaker.allowance(at: start + 3701) == .probe(.newest))
        breaker.recordProbe(.newest, at: start + 3701)
        #expect(breaker.allowance(at: start + 3701) == .newEvents)
        #expect(breaker.allowance(at: start + 3800) == .probe(.retries))
    }

    @Test func `setting the clock back does not prolong the wait`() {
        #expect(outage(.noConnection).breaker.allowance(at: start) == .probe(.retries))
    }
}
