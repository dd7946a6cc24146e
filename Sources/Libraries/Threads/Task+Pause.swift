extension Task<Never, Never> {
    /// Sleeps for `duration`, returning false early if the task is cancelled.
    package static func pause(for duration: Duration) async -> Bool {
        do {
            try await sleep(for: duration)
            return true
        } catch {
            return false
        }
    }

    /// Suspends until the task is cancelled.
    package static func waitForCancellation() async {
        while await pause(for: .seconds(3600)) {}
    }
}
