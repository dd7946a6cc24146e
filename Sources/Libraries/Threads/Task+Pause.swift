extension Task<Never, Never> {
    private static let firstBeat = ContinuousClock.now

    /// Sleeps for `duration`, returning false early if the task is cancelled.
    package static func pause(for duration: Duration) async -> Bool {
        do {
            try await sleep(for: duration)
            return true
        } catch {
            return false
        }
    }

    /// Sleeps until the next multiple of `period`, returning false early if the task is cancelled.
    ///
    /// Use it in a loop that polls. Such loops then wake together, and waking costs an idle node more than its work.
    package static func pause(untilNext period: Duration) async -> Bool {
        let elapsed = firstBeat.duration(to: .now)
        let pastBeats = Int(elapsed / period)
        return await pause(for: period * (pastBeats + 1) - elapsed)
    }

    /// Suspends until the task is cancelled.
    package static func waitForCancellation() async {
        while await pause(for: .seconds(3600)) {}
    }
}
