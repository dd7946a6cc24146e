package import NIOCore

extension EventLoopFuture where Value: Sendable {
    /// Returns the future's value, or nil if it does not succeed before the deadline.
    ///
    /// The work behind the future continues, so several callers can wait for it with different deadlines. The timer
    /// runs on the future's event loop, where a busy cooperative pool cannot delay it. Cancellation is ignored.
    package func value(before deadline: ContinuousClock.Instant) async -> Value? {
        await withCheckedContinuation { continuation in
            // A promise keeps its first value, so the future and the timer can race for it.
            let winner = eventLoop.makePromise(of: Value?.self)
            let timer = eventLoop.scheduleTask(in: TimeAmount(deadline - .now)) { winner.succeed(nil) }
            whenSuccess { winner.succeed($0) }

            winner.futureResult.whenSuccess { value in
                timer.cancel()
                continuation.resume(returning: value)
            }
        }
    }
}
