import TestSupport
import Testing

@testable import Callbacks

@Suite(.throttled, .timeLimit(.minutes(3))) struct PollerTests {
    private let poller = Poller(hurryDuration: .seconds(3600))

    /// Runs the poller, and returns true at its third poll, or false once the test has timed out.
    private func pollsThreeTimes(duringEach action: @escaping @Sendable () -> Void = {}) async -> Bool {
        let (polls, continuation) = AsyncStream<Void>.makeStream()
        async let _: Void = poller.run {
            action()
            continuation.yield()
            // A poller that wakes itself would otherwise never give up its thread.
            await Task.yield()
        }
        return await polls.dropFirst(2).contains { true }
    }

    @Test func `a hurried poller keeps polling without being woken`() async {
        poller.hurry()
        #expect(await pollsThreeTimes())
    }

    @Test func `a wake-up during a poll is not lost`() async {
        poller.wake()
        #expect(await pollsThreeTimes(duringEach: poller.wake))
    }
}
