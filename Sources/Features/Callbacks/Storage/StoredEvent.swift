import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore

/// One subscriber's copy of an event, as it waits on disk and in Redis.
struct StoredEvent: Equatable, Identifiable, Sendable {
    struct Key: Hashable {
        let subscriber: Subscriber.ID
        let id: String
    }

    /// How long delivery is attempted.
    static let maxAge = Duration.seconds(3 * 86_400)

    let subscriber: Subscriber.ID
    /// 32 hexadecimal digits, the same for every subscriber.
    let id: String
    let receivedAt: Date
    var encryptedMessage: String

    var key: Key { Key(subscriber: subscriber, id: id) }

    /// How long an event waits for its next attempt or check: half its age, but at least a second.
    ///
    /// The longest wait leaves a margin below the 30 seconds that we promise.
    static func backoff(receivedAt: Date, now: Date) -> Duration {
        let age = Duration.seconds(now.timeIntervalSince(receivedAt))
        return min(max(age / 2, .seconds(1)), .seconds(25))
    }
}

/// A push on its way into storage.
struct Arrival: Sendable {
    enum Outcome {
        case stored
        /// Stored, and claimed by this node for `replier`.
        case claimed
        case duplicate
        /// Its signature has already come with another body, so nothing was stored.
        case reusedSignature
    }

    /// Keyed hashes that tie a plain-mode signature to the first body that it came with.
    struct Signature {
        let alone: String
        let withBody: String
    }

    let eventID: String
    /// One for each subscriber that queues this type of message.
    var events: [StoredEvent]
    /// The subscriber that this node is about to ask for a reply.
    var replier: Subscriber.ID?
    var signature: Signature?
    /// An encrypted `EventNote`.
    var note = ""
}

/// A request to take due events from a queue.
///
/// They are hidden from other claims until `duration` has passed.
struct Claim {
    enum Kind: String {
        case new
        /// Events that have failed, or whose claim has expired.
        case retries
    }

    /// A node renews its claims every second, so those of a node that has died expire quickly.
    static let nodeDuration = Duration.seconds(5)
    static let clientDuration = Duration.seconds(60)
    /// A claim stops at the first event that exceeds this.
    static let maxBytes = 1 << 20

    var limit: Int
    var duration = nodeDuration
    /// The kind to take first: new events in arrival order, or retries by due time.
    ///
    /// The other kind fills up the claim.
    var first = Kind.new
}

/// The end of a delivery attempt, or the renewal of its claim.
enum Settlement: Sendable {
    case delivered(StoredEvent.Key)
    case postponed(StoredEvent.Key, by: Duration)

    /// An event that is due later than this is made due at once, because a clock must have been set back.
    static let maxDelay = Duration.seconds(120)
}

extension Subscriber.ID {
    /// `APPID/NAME`, followed by `/CORPID` for WeCom.
    var queueName: String { [app.rawValue, name, corporation].compactMap(\.self).joined(separator: "/") }

    /// Nil unless the text, which may come from anyone who can write to Redis, has that form.
    init?(queueName: String) {
        let parts = queueName.utf8.split(separator: UInt8(ascii: "/")).map { String(utf8: $0) }
        guard (2...3).contains(parts.count), parts.allSatisfy({ $0.isName() }) else { return nil }
        self.init(app: AppID(parts[0]), name: parts[1], corporation: parts.dropFirst(2).first)
    }
}
