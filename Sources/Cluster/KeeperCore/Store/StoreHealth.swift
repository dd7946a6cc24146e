/// Whether the store is working and, if not, why.
///
/// `Situation` lists the stages of an outage.
struct StoreHealth {
    /// Whether the last tick succeeded.
    private(set) var isStoreReachable = false
    /// Whether ticks have been failing for `Schedule.outageAfter`.
    private(set) var isWithoutStore = false
    private(set) var tickError: StoreError?
    /// The error with which the store rejected the last tick or a recent write.
    private(set) var refusal: StoreRefusal?

    private var failingSince: Instant?
    /// The error of the last rejected write.
    ///
    /// It is kept for a while, because a store that is out of memory still accepts ticks, and those must not clear
    /// it immediately.
    private var writeRefusal: StoreRefusal?
    private var writeRefusalEnd = Instant.origin

    mutating func tickSucceeded(_ context: inout NodeContext) {
        if tickError != nil {
            context.note(.storeRecovered)
        }
        isStoreReachable = true
        isWithoutStore = false
        tickError = nil
        refusal = recentWriteRefusal(at: context.now)
        failingSince = nil
    }

    mutating func tickFailed(_ error: StoreError, _ context: inout NodeContext) {
        let isNewRefusal = error.refusal != nil && error.refusal != tickError?.refusal
        if tickError == nil || isNewRefusal {
            context.note(.storeFailed(error))
        }

        let since = failingSince ?? context.now
        isStoreReachable = false
        isWithoutStore = context.now - since >= Schedule.outageAfter
        tickError = error
        refusal = error.refusal ?? recentWriteRefusal(at: context.now)
        failingSince = since
    }

    mutating func writeWasRefused(_ newRefusal: StoreRefusal, _ context: inout NodeContext) {
        if newRefusal != refusal {
            context.note(.storeFailed(.rejected(newRefusal)))
        }
        refusal = newRefusal
        writeRefusal = newRefusal
        writeRefusalEnd = context.now + Schedule.writeRefusalMemory
    }

    private func recentWriteRefusal(at now: Instant) -> StoreRefusal? { now < writeRefusalEnd ? writeRefusal : nil }
}
