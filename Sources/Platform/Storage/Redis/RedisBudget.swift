import Synchronization

/// How much Redis memory the optional features may use right now, so that they never crowd out the tokens.
///
/// The limits apply to the whole cluster. Each feature counts its own bytes, including Redis's overhead.
package struct RedisBudget: Sendable, Equatable {
    /// The default value of `cluster.redis-budget`.
    package static let defaultBytes = 32 << 20

    /// The limit for callback queues and receipts.
    package var eventBytes: Int
    /// The limit for the call log, usage statistics and key usage records.
    package var callLogBytes: Int
    /// Whether Redis has rejected a write from this node for lack of memory in the last ten minutes.
    ///
    /// Both limits are then zero, and each feature deletes its data from Redis. It ends early if `maxmemory` is
    /// removed, or changed so that half of it is free.
    package var isSuspended: Bool

    /// Gives three quarters to the events, and the rest to the call log.
    package init(totalBytes: Int, isSuspended: Bool = false) {
        callLogBytes = totalBytes / 4
        eventBytes = totalBytes - callLogBytes
        self.isSuspended = isSuspended
    }
}

/// Computes the `RedisBudget` from the setting, the output of `INFO`, and Redis's `OOM` errors.
package struct RedisBudgetPolicy {
    /// What `INFO memory` reports, in bytes.
    package struct Memory {
        let used: Int
        /// Nil if the server has no `maxmemory`.
        let limit: Int?

        package init(used: Int, limit: Int?) {
            self.used = used
            self.limit = limit
        }
    }

    private static let suspension = Duration.seconds(600)
    /// An `OOM` error does not say how much memory is available, so resume with an amount that any Redis can hold.
    private static let bytesAfterSuspension = 1 << 20
    /// Below this limit, pull subscribers would get no events.
    private static let minReducedBytes = 256 << 10

    private let configuredBytes: Int
    private var maxMemory: Int?
    /// A lower limit that keeps us from filling Redis again after a suspension, or nil once memory is available.
    private var reducedBytes: Int?
    private var suspendedUntil: ContinuousClock.Instant?

    init(configuredBytes: Int) {
        self.configuredBytes = configuredBytes
    }

    func budget(at now: ContinuousClock.Instant) -> RedisBudget {
        isSuspended(at: now) ? RedisBudget(totalBytes: 0, isSuspended: true) : RedisBudget(totalBytes: totalBytes)
    }

    /// Begins a suspension, or extends the current one.
    mutating func recordOutOfMemory(at now: ContinuousClock.Instant) {
        if !isSuspended(at: now) {
            reducedBytes = max(min(totalBytes / 2, Self.bytesAfterSuspension), Self.minReducedBytes)
        }
        suspendedUntil = now + Self.suspension
    }

    mutating func record(_ memory: Memory) {
        let isLimitRemoved = maxMemory != nil && memory.limit == nil
        let isHalfEmpty = memory.limit.map { memory.used <= $0 / 2 } ?? false
        // Free memory alone may only be the data that we deleted. A new limit means that an operator has acted.
        let isLimitChanged = maxMemory != nil && memory.limit != maxMemory
        if isLimitRemoved || (isLimitChanged && isHalfEmpty) {
            suspendedUntil = nil
        }
        maxMemory = memory.limit

        // Require twice the budget, so that tokens still have room after the features have used theirs.
        let hasRoom = memory.limit.map { memory.used <= $0 - 2 * fullBytes } ?? false
        if isLimitRemoved || hasRoom {
            reducedBytes = nil
        }
    }

    private var totalBytes: Int { min(fullBytes, reducedBytes ?? .max) }

    private var fullBytes: Int {
        let shareOfMaxMemory = maxMemory.map { $0 / 4 }
        return min(configuredBytes, shareOfMaxMemory ?? .max)
    }

    private func isSuspended(at now: ContinuousClock.Instant) -> Bool {
        guard let suspendedUntil else { return false }
        return now < suspendedUntil
    }
}

/// A thread-safe holder for the `RedisBudgetPolicy` that all of a node's connections share.
package final class CurrentRedisBudget: Sendable {
    /// The configured budget, before any reductions.
    package let initialValue: RedisBudget
    private let policy: Mutex<RedisBudgetPolicy>

    init(configuredBytes: Int) {
        initialValue = RedisBudget(totalBytes: configuredBytes)
        policy = Mutex(RedisBudgetPolicy(configuredBytes: configuredBytes))
    }

    /// The current limits.
    ///
    /// This is cheap enough to read before every write. An `OOM` error on any of the session's connections suspends
    /// them at once.
    package var value: RedisBudget { policy.withLock { $0.budget(at: .now) } }

    func recordOutOfMemory() {
        policy.withLock { $0.recordOutOfMemory(at: .now) }
    }

    package func record(_ memory: RedisBudgetPolicy.Memory) {
        policy.withLock { $0.record(memory) }
    }
}
