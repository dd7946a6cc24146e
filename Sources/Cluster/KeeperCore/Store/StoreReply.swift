/// The store's answer to any command.
package struct StoreReply: Equatable, Sendable {
    /// Changes whenever the store may have lost writes: a restart, a failover, another machine.
    package var server: UInt64
    /// The store's clock.
    package var time: Instant
    /// The records that a tick asked for, or the one record after a write; nil where one is missing.
    package var records: [Record?] = []
    /// False if `begin` needed a replica's acknowledgement and did not get it.
    package var isReplicated = true

    // Only a tick fills in the rest.

    /// The lease after the tick.
    package var heartbeat = Heartbeat()
    /// Whether anyone holds the lease.
    package var isHeld = false
    /// Its holder; nil if there is none or its seal does not open.
    package var holder: Member?
    /// The list of nodes before the tick, by name.
    package var members: [SeenMember] = []
    /// The records that changed after the tick's cursor, oldest first.
    package var changes: [CredentialID] = []
    /// The position of the last change listed or, if none is, of the newest there is.
    package var cursor: UInt64 = 0

    package init(server: UInt64, time: Instant) {
        self.server = server
        self.time = time
    }

    /// The record after a write; nil if it is missing.
    package var writtenRecord: Record? { records.isEmpty ? nil : records[0] }

    /// Whether the lease is held by somebody without this cluster's secret.
    var isLeaseForeign: Bool { isHeld && holder == nil }
}
