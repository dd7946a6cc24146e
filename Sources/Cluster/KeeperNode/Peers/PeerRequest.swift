import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperRegistry

/// A request from one node to another, sent with `POST /internal/refresh`.
///
/// Both the request and the reply are encrypted, so another program on the recipient's address can neither read the
/// request nor forge a reply. Replays fail too: a request is accepted only by its intended recipient, and only once
/// per process. A reply can be decrypted only for its own request.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
struct PeerRequest: Codable {
    enum Operation: Codable {
        case refresh(RefreshRequest)
        case status
        /// See `StatusSections`.
        case section(name: String)
        /// An operator has asked the leader to step down.
        ///
        /// The recipient never forwards this request, so it cannot loop.
        case stepDown(client: String, to: NodeName? = nil, address: String? = nil)
        case testFetches
        /// The sender has committed this entry, and is waiting for the recipient to apply it.
        ///
        /// `from` is the sender's name.
        case catchUp(RegistryEntry.Header, from: NodeName)
        /// The sender's registry has this digest, and it asks for the entries that it may lack.
        case entries(missingFrom: RegistryDigest)
        /// The sender has revoked this client's keys, and asks whether the recipient's file gives it another.
        case hasValidKey(client: String)
        /// An operator is discarding this subscriber's backlog.
        case discardEvents(of: Subscriber.ID)

        /// Whether the sender only wants information, so that repeating the request is harmless.
        var isQuery: Bool {
            switch self {
            case .status, .section, .catchUp, .entries, .hasValidKey: true
            // A lookup can make the recipient call WeChat, but never in a way that replaces a token.
            case .refresh(let request): request.reason == .lookup
            case .stepDown, .testFetches, .discardEvents: false
            }
        }

        /// The maximum reply size.
        var maxReplyBytes: Int {
            switch self {
            case .entries: 64 << 20
            case .section: 16 << 20
            case .refresh, .status, .stepDown, .testFetches, .catchUp, .hasValidKey, .discardEvents: 1 << 20
            }
        }
    }

    enum Reply: Codable, Equatable {
        case response(RefreshResponse)
        case status(NodeStatus)
        /// Nil if the recipient has no such section.
        case section(String?)
        case stepDown(StepDownOutcome)
        /// Nil if the recipient does not lead.
        case fetchTest(FetchTest?)
        case caughtUp(Bool)
        case entries([Data])
        case hasValidKey(Bool)
        /// How many of the deleted events were not in Redis, or nil if the recipient's disk failed.
        case discarded(Int?)
        /// The request timestamp is too far from the recipient's clock.
        ///
        /// The sender should retry with `now`.
        case wrongTime(now: Instant)
        /// The request is for another process, usually the one that had this address before a restart.
        case wrongRecipient
    }

    static let context = "request"
    static let discardTimeout = Duration.seconds(8)

    var operation: Operation
    var recipient: Incarnation
    var recipientName: NodeName
    /// The sender's estimate of the recipient's `PeerClock`.
    var time: Instant
    var nonce = UInt64.random(in: 0 ... .max)

    /// The context in which the reply to this request is encrypted.
    var replyContext: String { "reply \(nonce)" }

    /// Whether `node` is the intended recipient.
    ///
    /// A query also applies to a later process of the same node, because the sender cannot learn of a restart while
    /// either of them is cut off from the store. A command does not, or it could be replayed after the restart.
    func isAddressed(to node: NodeStatus) -> Bool {
        if recipient == node.incarnation { return true }
        return operation.isQuery && recipientName == node.name
    }

    /// The label that both sides use to derive their keyring.
    static func purpose(in cluster: String) -> String { "peers \(cluster)" }
}
