/// What keeps a node from having a credential to serve.
package enum Obstacle: Hashable, Sendable {
    /// The last call for the credential failed.
    case fetchFailed(FetchFailure)
    /// Something is wrong with the node or the cluster, so that no call is made.
    case alarm(Alarm)
}
