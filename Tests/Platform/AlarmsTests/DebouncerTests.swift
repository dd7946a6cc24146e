import Alarms
import Testing

@Suite struct DebouncerTests {
    @Test func `a failure is reported after a delay, and a success resets the timer`() {
        let start = ContinuousClock.now
        var debouncer = Debouncer(delay: .seconds(2))
        let checks = ["a", "b", nil, "c", "d", "e", nil]

        let reported = checks.enumerated().map { second, failure in
            debouncer.debounce(failure, at: start + .seconds(second))
        }

        #expect(reported == [nil, nil, nil, nil, "d", "e", nil])
    }
}
