package import KeeperConfiguration
package import KeeperCore
package import KeeperHTTP

/// All that the gateway knows of the node.
///
/// It has one implementation, and is a protocol only so that this module does not depend on `KeeperNode`.
package protocol TokenSource: Sendable {
    /// The app's token; waits a few seconds for one that is being fetched, and throws if there is none.
    func token(of app: App) async throws(Failure) -> Credential

    /// Reports that WeChat has refused a token, and returns another if there is one afterwards.
    func replacement(for refused: Credential, of app: App, client: Client, from requester: Requester) async -> Token?

    /// The cluster's function for fingerprints, which `App.account` needs.
    func fingerprint(of token: Token) -> Fingerprint

    /// Raises the alarm that WeChat refuses this node's address for the app; nil ends it.
    func noteAddressRefusal(_ failure: FetchFailure?, of app: AppID)
}
