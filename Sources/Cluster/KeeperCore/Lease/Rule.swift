/// The rules that the simulation can disable, to show that each is needed.
package enum Rule: String, CaseIterable, Sendable {
    // The five rules that keep rotating calls from overlapping, as explained in `CallGuard`.
    case announceThenCall = "announce-then-call"
    case waitForOpenCall = "wait-for-open-call"
    case missingRecordIsOpenCall = "missing-record-is-open-call"
    case waitAfterStoreChange = "wait-after-redis-change"
    case storeUnderOpenCall = "store-under-open-call"

    /// A degraded node leaves the load balancer, as explained in `FaultDetector`.
    case deferToBetterPeers = "defer-to-better-peers"
    /// A leader that cannot get a token hands over, as explained in `Turns`.
    case takeTurns = "take-turns"
}
