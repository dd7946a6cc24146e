/// Whether the store is working and, if not, why.
///
/// `Situation` lists the stages of an outage.
struct StoreHealth {
    /// Whether the last tick succeeded.
    private(set) var isStoreReachable = false
    /// Whether ticks have been failing for `Schedule.outageAfter`.
    private(set) var isStoreUnavailable = false
    private(set) var tickError: StoreError?
    /// The store's error for the last tick or a recent write.
    private(set) var rejection: StoreRejection?

    private var failingSince: Instant?
    /// The error from the last rejected write.
    ///
    /// It is kept for a while, because a store that is out of memory still accepts ticks, and those must not clear
    /// it immediately.
    private var writeRejection: StoreRejection?
    private var writeRejectionEnd = Instant.origin

    /// Whether every tick has failed for at least `duration`.
    func hasBeenFailing(for duration: Duration, at now: Instant) -> Bool {
        guard let failingSince else { return false }
        return now - failingSince >= duration
    }

    mutating func tickSucceeded(_ context: inout NodeContext) {
        if tickError != nil {
            context.note(.storeRecovered)
        }
        isStoreReachable = true
        isStoreUnavailable = false
        tickError = nil
        rejection = recentWriteRejection(at: context.now)
        failingSince = nil
    }

    mutating func tickFailed(_ error: StoreError, _ context: inout NodeContext) {
        let isNewRejection = error.rejection != nil && error.rejection != tickError?.rejection
        if tickError == nil || isNewRejection {
            context.note(.storeFailed(error))
        }

        let since = failingSince ?? context.now
        isStoreReachable = false
        isStoreUnavailable = context.now - since >= Schedule.outageAfter
        tickError = error
        rejection = error.rejection ?? recentWriteRejection(at: context.now)
        failingSince = since
    }

    mutating func writeWasRejected(_ newRejection: StoreRejection, _ context: inout NodeContext) {
        if newRejection != rejection {
            context.note(.storeFailed(.rejected(newRejection)))
        }
        rejection = newRejection
        writeRejection = newRejection
        writeRejectionEnd = context.now + Schedule.writeRejectionRetention
    }

    private func recentWriteRejection(at now: Instant) -> StoreRejection? {
        now < writeRejectionEnd ? writeRejection : nil
    }
}
