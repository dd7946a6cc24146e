import TestSupport
import Testing

/// Tests which failed requests fail a drill.
@Suite struct FaultPeriodTests {
    private let impairment = FaultPeriod(from: .seconds(10), to: .seconds(80), excusing: .untilRecovery)
    private let kill = FaultPeriod(from: .seconds(40), to: .seconds(50), excusing: .inFlight)

    @Test func `requests may fail for twenty seconds after the first failure`() {
        #expect(failures(at: 15, 35, 36).unexcused(by: [impairment]) == failures(at: 36))
    }

    @Test func `no request may fail without a fault`() {
        #expect(failures(at: 5, 90).unexcused(by: [impairment]) == failures(at: 5, 90))
    }

    @Test func `a kill excuses only the requests in flight`() {
        #expect(failures(at: 39, 45).unexcused(by: [kill]) == failures(at: 45))
    }

    @Test func `overlapping faults excuse every request`() {
        #expect(failures(at: 15, 45, 70).unexcused(by: [impairment, kill]) == failures(at: 70))
    }

    /// Returns requests that begin at these seconds, and fail two seconds later.
    private func failures(at seconds: Int...) -> [FailedRequest] {
        seconds.map { FailedRequest("/", from: .seconds($0), to: .seconds($0 + 2)) }
    }
}
