import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperCore
import KeeperNode

/// Lets a flood of health checks share one response, because anybody may ask and judging health looks at every app.
actor HealthCache {
    // A response lasts far longer than it takes to make: 2 ms with one app, and a quarter of a second with 10 000.
    private static let minLife = Duration.milliseconds(2)
    private static let lifePerCredential = Duration.microseconds(25)

    private let node: any NodeAPI
    private var latest: Response?
    private var validUntil = Instant.origin

    init(node: any NodeAPI) {
        self.node = node
    }

    /// It is the time of the question that counts, so those who have waited for a response to be made all share it.
    func response(askedAt: Instant) -> Response {
        if let latest, askedAt < validUntil {
            return latest
        }

        let snapshot = node.snapshot
        let now = node.now
        let document = HealthDocument(snapshot.health(at: now), isSingleNode: snapshot.isSingleNode)
        let response = Response(json: document, status: document.ready ? .ok : .serviceUnavailable)

        latest = response
        validUntil = now + Self.minLife + Self.lifePerCredential * snapshot.credentials.count
        return response
    }
}
