import Synchronization
import Threads

/// Polls quickly while events are arriving, and otherwise only when it is woken.
///
/// Waking the threads for a poll costs far more than the query, so a node that polled quickly all the time would spend
/// much of its idle CPU time on it.
final class Poller: Sendable {
    private let hurryDuration: Duration
    private let wakeUps = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    private let hurriedUntil = Mutex(ContinuousClock.now)

    init(hurryDuration: Duration = .seconds(1)) {
        self.hurryDuration = hurryDuration
    }

    /// Calls `poll` as `wake` and `hurry` request, until the task is cancelled.
    func run(_ poll: () async -> Void) async {
        for await _ in wakeUps.stream {
            await poll()
            while isHurried, await Task.pause(untilNext: Lane.pollPeriod) {
                await poll()
            }
        }
    }

    /// Requests a single poll.
    func wake() {
        wakeUps.continuation.yield()
    }

    /// Requests a poll every `Lane.pollPeriod` for the next `hurryDuration`, starting at once if the poller is at rest.
    ///
    /// A single poll would not do, because a lane that is just finishing can miss its result.
    func hurry() {
        hurriedUntil.withLock { $0 = .now + hurryDuration }
        wake()
    }

    private var isHurried: Bool { hurriedUntil.withLock { .now < $0 } }
}
