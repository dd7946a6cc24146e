/// The five rules that keep rotating calls from overlapping, as explained in `CallGuard`.
package enum Rule: String, CaseIterable, Sendable {
    case announceThenCall = "announce-then-call"
    case waitForOpenCall = "wait-for-open-call"
    case missingRecordIsOpenCall = "missing-record-is-open-call"
    case waitAfterStoreChange = "wait-after-redis-change"
    case storeUnderOpenCall = "store-under-open-call"
}
