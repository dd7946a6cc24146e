import Synchronization

/// Repeats a drill's requests at steady rates until the drill stops.
package final class Pacer: Sendable {
    private let isStopped = Atomic(false)

    package init() {}

    /// Calls `action` with consecutive numbers, starting at 1, and returns once stopped and all calls have finished.
    ///
    /// The rate stays steady even when actions hang, as long as fewer than `maxConcurrent` are running. Calls that were
    /// missed are not made up, so that a cluster does not get a burst just as it recovers.
    package func run(
        every period: Duration,
        maxConcurrent: Int,
        _ action: @escaping @Sendable (_ number: Int) async -> Void
    ) async {
        var nextCall = ContinuousClock.now
        await withTaskGroup(of: Void.self) { group in
            for number in 1... {
                if number > maxConcurrent {
                    await group.next()
                }
                if isStopped.load(ordering: .relaxed) || Task.isCancelled { break }

                group.addTask { await action(number) }
                nextCall = max(nextCall + period, .now)
                try? await Task.sleep(until: nextCall)
            }
        }
    }

    /// Stops starting actions.
    ///
    /// Running actions are not cancelled, because a request that is hanging must still count.
    package func stop() {
        isStopped.store(true, ordering: .relaxed)
    }
}
