/// The store's reply to any command.
package struct StoreReply: Equatable, Sendable {
    /// Identifies the server.
    ///
    /// It changes whenever the store may have lost writes: after a restart, a failover or a move to another machine.
    package var server: UInt64
    /// The store's clock.
    package var time: Instant
    /// The records that a tick asked for, or the one record after a write.
    ///
    /// A missing record is nil.
    package var records: [Record?] = []
    /// False if `begin` needed a replica's acknowledgement and did not get it.
    package var isReplicated = true
    /// Set if `isReplicated` is false because Redis does not allow `WAIT`.
    package var waitDenial: StoreRejection?

    // The remaining properties are set only in the reply to a tick.

    /// The lease after the tick.
    package var leaseBeat = LeaseBeat()
    /// Whether any node holds the lease.
    package var isHeld = false
    /// The lease's holder, or nil if there is none or its entry cannot be decrypted.
    package var holder: NodeStatus?
    /// The list of nodes before the tick, sorted by name.
    package var members: [SeenMember] = []
    /// Whether another running node is missing from `members` because its entry cannot be decrypted.
    package var hasForeignMembers = false
    /// The records that changed after the tick's cursor, oldest first.
    package var changes: [CredentialID] = []
    /// The position of the last change in `changes` or, if that is empty, of the store's newest change.
    package var cursor: UInt64 = 0

    package init(server: UInt64, time: Instant) {
        self.server = server
        self.time = time
    }

    /// The record after a write, or nil if it is missing.
    package var writtenRecord: Record? { records.isEmpty ? nil : records[0] }

    /// Whether the lease is held by a process that does not have this cluster's secret.
    var isLeaseForeign: Bool { isHeld && holder == nil }
}
