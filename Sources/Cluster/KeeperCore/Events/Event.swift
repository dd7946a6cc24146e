/// Something that happened to a node.
///
/// The shell, which is the code around the core that does the I/O, answers every `send`, `call`, `probe` and `forward`
/// action with exactly one event, in any order.
package indirect enum Event: Sendable {
    /// The node has started, or `Node.nextWakeUp` has come.
    case woke
    /// The store published that something has changed. Hints only save time, and may be lost.
    case hinted
    case replied(to: StoreCommand, Result<StoreReply, StoreError>)
    case called(CredentialID, CallOutcome)
    case probed(CredentialID, ProbeOutcome)
    /// The other node's answer; nil if none came, or it was not authentic.
    case forwarded(Forward, RefreshAnswer?)
    /// A caller wants another token, and gets exactly one `answer` within `Schedule.maxRefreshWait`.
    case asked(WaiterID, RefreshRequest, isForwarded: Bool)
    /// These are the apps from now on.
    ///
    /// If `changed` says which were added, edited or removed, the others are left alone, as there may be thousands.
    case configured([AppSpec], changed: Set<AppID>? = nil)
    /// The shell has compared this node's `Inventory` with those of its peers.
    case compared(Comparison)
    /// An operator wants another node to lead.
    case stepDown
    /// The process is shutting down; see `Node.hasLeft`.
    case leave
}

/// Numbers the callers who wait for an answer.
package typealias WaiterID = UInt64
