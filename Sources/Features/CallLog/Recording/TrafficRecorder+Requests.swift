import FoundationEssentials
import HTTPServer
import KeeperCore

extension TrafficRecorder: RequestObserver {
    /// Notes where the request's key is used, if it has shown one that was accepted or has ended.
    func recordKeyUse(of requester: Requester) {
        guard let digest = requester.attribution.details.keyDigest else { return }
        recordUse(ofKey: digest, peer: requester.connection.peerAddress, forwardedFor: requester.forwardedFor) {
            requester.address
        }
    }

    /// Counts a read in the usage, unless it is a stranger's.
    ///
    /// A ticket that is read with the app's real token has an app, but no client.
    func recordRead(at path: String, by requester: Requester, hasFailed: Bool) {
        let details = requester.attribution.details
        guard details.client != nil || details.app != nil else { return }
        let key = UsageKey(client: details.client ?? "", app: details.app?.rawValue ?? "", path: path)
        recordRead(key, hasFailed: hasFailed)
    }
}
