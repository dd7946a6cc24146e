import KeeperCore

/// Decides what the operator is told when a node's inbox or spool returns errors.
struct InboxTrouble {
    /// Why the inbox takes no events.
    var addingError: StoreError?
    /// Why it hands none out, or cannot say what it has.
    var readingError: StoreError?
    /// Why the spool takes none.
    var spoolError: StoreError?
    var isInCluster: Bool
    /// Whether the store of the tokens works.
    var isStoreWorking: Bool

    func alarms(on node: NodeName) -> [CallbackAlarm] {
        if let spoolError {
            let canStore = addingError == nil
            return canStore ? [.spoolFailing(node, spoolError)] : [.inboxFailing(node, spoolError, isSpooling: false)]
        }

        // That Redis is away is an alarm of its own.
        let isRedisAway = isInCluster && !isStoreWorking
        guard !isRedisAway, let error = addingError ?? readingError else { return [] }
        return [.inboxFailing(node, error, isSpooling: isInCluster && addingError != nil)]
    }
}
