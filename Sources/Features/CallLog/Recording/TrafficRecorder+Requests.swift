import FoundationEssentials
import HTTPServer
import KeeperCore

extension TrafficRecorder: RequestObserver {
    /// Notes where the request's key is used, if it has shown one that was accepted or has ended.
    func noteKey(of requester: Requester) {
        guard let digest = requester.attribution.facts.keyDigest else { return }
        noteUse(ofKey: digest, peer: requester.connection.peerAddress, forwardedFor: requester.forwardedFor) {
            requester.address
        }
    }

    /// Counts a read in the usage, unless it is a stranger's.
    ///
    /// A ticket that is read with the app's real token has an app, but no client.
    func noteRead(at path: String, by requester: Requester, hasFailed: Bool) {
        let facts = requester.attribution.facts
        guard facts.client != nil || facts.app != nil else { return }
        let key = UsageKey(client: facts.client ?? "", app: facts.app?.rawValue ?? "", path: path)
        noteRead(key, hasFailed: hasFailed)
    }
}
