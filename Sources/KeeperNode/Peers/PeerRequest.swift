import KeeperCore
import KeeperRegistry

/// What one node asks another with `POST /internal/refresh`.
///
/// Whatever else listens at the other node's address learns nothing and cannot answer, because the request and the
/// reply are both sealed. Nor does it help to record them: a request is accepted once, by one process, and a reply
/// opens only for its own request.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
struct PeerRequest: Codable {
    enum Question: Codable {
        case refresh(RefreshRequest)
        case inventory
        case inventoryDigest
        /// An operator wants another leader. The recipient never passes this on, so it cannot go round in a circle.
        case stepDown(client: String)
        /// The sender has put this entry into the store, and waits for the recipient to apply it.
        case catchUp(RegistryEntry.Header)

        /// An inventory takes up to 250 bytes for each of 30 000 apps and clients.
        var maxReplyBytes: Int {
            switch self {
            case .inventory: 16 << 20
            case .refresh, .inventoryDigest, .stepDown, .catchUp: 1 << 20
            }
        }
    }

    enum Reply: Codable, Equatable {
        case answer(RefreshAnswer)
        case inventory(Inventory)
        case inventoryDigest(Fingerprint)
        case stepDown(StepDownOutcome)
        case caughtUp(Bool)
        /// The request's time is too far from the recipient's, which the sender should use for another try.
        case wrongTime(now: Instant)
        /// The request is for another process, usually the one that had this address before a restart.
        case wrongRecipient
    }

    static let context = "request"

    var question: Question
    var recipient: Incarnation
    /// The sender's estimate of the recipient's `PeerClock`.
    var time: Instant
    var nonce = UInt64.random(in: 0 ... .max)

    /// The context in which the reply to this request is encrypted.
    var replyContext: String { "reply \(nonce)" }

    /// What both sides derive their keyring for.
    static func purpose(in cluster: String) -> String { "peers \(cluster)" }
}
