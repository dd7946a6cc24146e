import FoundationEssentials
package import Testing

extension SuiteTrait where Self == ThrottlingTrait {
    /// Under plain `swift test`, runs the suite's tests one at a time, alongside at most a few other suites.
    ///
    /// Every suite with asynchronous tests needs this or `exclusive`.
    package static var throttled: Self { Self(slotCount: 1) }

    /// Like `throttled`, but no other suite with either trait runs at the same time.
    ///
    /// Use it for tests that need a quiet machine, and for tests that compute for seconds. Those block a thread that
    /// other tests need, because Swift has only one for each core.
    package static var exclusive: Self { Self(slotCount: Slots.total) }
}

/// Keeps `swift test` from starting all tests at once, which would starve them until they time out.
///
/// Apply it only to top-level suites. It makes the suite wait rather than each test, because a test's wait would count
/// towards its time limit.
package struct ThrottlingTrait: SuiteTrait, TestScoping {
    /// True under run-tests.sh, whose own limit and groups are faster.
    private static let isLimitedByRunner =
        ProcessInfo.processInfo.environment["SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH"] != nil

    fileprivate let slotCount: Int

    package func provideScope(
        for suite: Test,
        testCase: Test.Case?,
        performing runSuite: @concurrent @Sendable () async throws -> Void
    ) async throws {
        if Self.isLimitedByRunner {
            return try await runSuite()
        }
        try await Slots.shared.holding(slotCount) {
            try await ParallelizationTrait.serialized.provideScope(for: suite, testCase: testCase, performing: runSuite)
        }
    }
}

/// A counting semaphore.
///
/// It is not fair: an exclusive suite waits until the others are done, instead of reserving slots.
private actor Slots {
    static let shared = Slots()
    static let total = min(ProcessInfo.processInfo.activeProcessorCount + 1, 8)

    private var freeCount = total
    private var waiters: [CheckedContinuation<Void, Never>] = []

    func holding(_ count: Int, body: @Sendable () async throws -> Void) async throws {
        while freeCount < count {
            await withCheckedContinuation { waiters.append($0) }
        }
        freeCount -= count
        defer { release(count) }
        try await body()
    }

    private func release(_ count: Int) {
        freeCount += count
        for waiter in waiters {
            waiter.resume()
        }
        waiters = []
    }
}
