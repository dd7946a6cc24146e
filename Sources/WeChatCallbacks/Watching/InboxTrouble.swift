import FoundationEssentials
import KeeperCore

/// Decides what the operator is told when a node's inbox or spool returns errors.
struct InboxTrouble {
    struct RejectedClaim {
        let error: StoreError
        let at: Date
    }

    /// How long a rejected claim keeps the alarm up; the next claim, which would clear it, may be days away.
    private static let rejectionMemory: TimeInterval = 60

    /// Why the inbox takes no events.
    var addingError: StoreError?
    /// Why it cannot say what it has.
    var readingError: StoreError?
    var rejectedClaim: RejectedClaim?
    /// Why the spool takes none.
    var spoolError: StoreError?
    var isInCluster: Bool
    /// Whether the store of the tokens works.
    var isStoreWorking: Bool

    func alarms(on node: NodeName, at now: Date) -> [CallbackAlarm] {
        if let spoolError {
            let canStore = addingError == nil
            return canStore ? [.spoolFailing(node, spoolError)] : [.inboxFailing(node, spoolError, isSpooling: false)]
        }

        // That Redis is away is an alarm of its own.
        let isRedisAway = isInCluster && !isStoreWorking
        guard !isRedisAway, let error = addingError ?? claimError(at: now) ?? readingError else { return [] }
        return [.inboxFailing(node, error, isSpooling: isInCluster && addingError != nil)]
    }

    private func claimError(at now: Date) -> StoreError? {
        guard let rejectedClaim, now < rejectedClaim.at + Self.rejectionMemory else { return nil }
        return rejectedClaim.error
    }
}
