import FoundationEssentials
import HTTPServer
import KeeperCore

extension TrafficRecorder: RequestObserver {
    /// Records the address that the request's key was used from.
    ///
    /// Does nothing unless the key was accepted or was recognized as expired.
    func recordKeyUse(of requester: Requester) {
        guard let digest = requester.attribution.details.keyDigest else { return }
        recordUse(ofKey: digest, peer: requester.connection.peerAddress, forwardedFor: requester.forwardedFor) {
            requester.address
        }
    }

    /// Adds a read to the usage counts, unless the request is unauthenticated.
    ///
    /// A ticket request that uses the app's real token has an app but no client.
    func recordRead(at path: String, by requester: Requester, hasFailed: Bool) {
        let details = requester.attribution.details
        guard details.client != nil || details.app != nil else { return }
        let key = UsageKey(client: details.client ?? "", app: details.app?.rawValue ?? "", path: path)
        recordRead(key, hasFailed: hasFailed)
    }
}
