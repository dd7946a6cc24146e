package import KeeperConfiguration
package import KeeperCore
package import KeeperHTTP

/// The gateway's view of the node.
///
/// There is only one implementation. The protocol exists so that this module does not depend on `KeeperNode`.
package protocol TokenSource: Sendable {
    /// Returns the app's token, waiting a few seconds if it is being fetched, or throws if there is none.
    func token(of app: App) async throws(Failure) -> Credential

    /// Reports that WeChat rejected a token, and returns a different token if one is available afterwards.
    func replacement(for refused: Credential, of app: App, client: Client, from requester: Requester) async -> Token?

    /// Computes a fingerprint with the cluster's function, as `App.account` requires.
    func fingerprint(of token: Token) -> Fingerprint

    /// Raises the alarm that WeChat rejects this node's IP address for the app, or clears it if `failure` is nil.
    func noteAddressRefusal(_ failure: FetchFailure?, of app: AppID)
}
