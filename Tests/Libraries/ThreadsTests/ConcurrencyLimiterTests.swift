import Synchronization
import TestSupport
import Testing
import Threads

@Suite(.throttled, .timeLimit(.minutes(1))) struct ConcurrencyLimiterTests {
    private let farDeadline = ContinuousClock.now + .seconds(3600)

    @Test func `every operation runs, but no more than the limit at once`() async {
        let limiter = ConcurrencyLimiter(limit: 3)
        let running = Atomic(0)

        await confirmation(expectedCount: 100) { hasRun in
            await withDiscardingTaskGroup { group in
                for _ in 1...100 {
                    group.addTask { @Sendable in
                        await limiter.run(for: "a", before: farDeadline) {
                            let count = running.add(1, ordering: .relaxed).newValue
                            #expect(count <= 3)
                            try? await Task.sleep(for: .milliseconds(1))
                            running.subtract(1, ordering: .relaxed)
                            hasRun()
                        }
                    }
                }
            }
        }
    }

    @Test func `a key at its limit does not block another`() async {
        let limiter = ConcurrencyLimiter(limit: 1)

        await limiter.run(for: "a", before: farDeadline) {
            let result = await limiter.run(for: "b", before: .now) { "done" }
            #expect(result == "done")
        }
    }

    @Test func `cancellation ends the wait`() async {
        let limiter = ConcurrencyLimiter(limit: 1)

        await limiter.run(for: "a", before: farDeadline) {
            let waiting = Task { await limiter.run(for: "a", before: farDeadline) { "done" } }
            waiting.cancel()
            #expect(await waiting.value == nil)
        }
    }

    @Test func `an operation that misses its deadline does not run, and leaves the queue`() async {
        let limiter = ConcurrencyLimiter(limit: 1)

        await limiter.run(for: "a", before: farDeadline) {
            let result = await limiter.run(for: "a", before: .now) { "done" }
            #expect(result == nil)
        }
        #expect(await limiter.run(for: "a", before: .now) { "done" } == "done")
    }
}
