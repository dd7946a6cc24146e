/// A request that is forwarded to another node.
package struct Forward: Hashable, Sendable {
    package var request: RefreshRequest
    /// The recipient: the node that led last or, for a lookup, any peer.
    package var node: NodeStatus
    var sentAt: Instant

    /// How long to wait for the response.
    package var timeout: Duration {
        switch request.reason {
        case .report, .suspicion, .forced: Schedule.maxRefreshWait
        case .nudge, .renewal, .lookup: Schedule.responseWait
        }
    }
}
