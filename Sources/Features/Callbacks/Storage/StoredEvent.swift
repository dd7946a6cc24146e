import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore

/// One subscriber's copy of an event, as stored on disk and in Redis.
struct StoredEvent: Equatable, Identifiable, Sendable {
    struct Key: Hashable {
        let subscriber: Subscriber.ID
        let id: String
    }

    /// How long delivery is attempted.
    static let maxAge = Duration.seconds(14 * 86_400)
    /// Ends the id of a `PaymentNotice`, so that whoever writes its receipt knows to keep it for a day.
    static let paymentSuffix = "000000"
    static let minBackoff = Duration.seconds(1)

    let subscriber: Subscriber.ID
    /// 32 hexadecimal digits, the same for every subscriber.
    let id: String
    let receivedAt: Date
    var encryptedMessage: String

    var key: Key { Key(subscriber: subscriber, id: id) }

    /// Returns the delay before the next attempt for an event that arrived, or a subscriber that went down, at `start`.
    ///
    /// The delay is half the time since then, and at least one second. It is capped safely below the documented maximum
    /// of 30 seconds.
    static func backoff(since start: Date, now: Date) -> Duration {
        let age = Duration.seconds(now.timeIntervalSince(start))
        return min(max(age / 2, minBackoff), .seconds(25))
    }
}

/// A push that is ready to be stored.
struct Arrival: Sendable {
    enum Outcome {
        case stored
        /// Stored, and claimed by this node for `replier`.
        case claimed
        case duplicate
        /// The signature was already used with a different body, so nothing was stored.
        case reusedSignature
    }

    /// Keyed hashes that bind a plain-mode signature to the first body it was used with.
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
/// Claimed events are hidden from other claims until `duration` has passed.
struct Claim {
    enum Kind: String {
        case new
        /// Events that have failed, or whose claim has expired.
        case retries
        /// The due events that were received last, whether or not they have failed.
        case newest
    }

    /// Nodes renew their claims every second, so this can be short enough to recover quickly from a crash.
    static let nodeDuration = Duration.seconds(5)
    static let clientDuration = Duration.seconds(60)
    /// A claim stops taking events once their total size reaches this limit.
    static let maxBytes = 1 << 20

    var limit: Int
    var duration = nodeDuration
    /// The kind to take first: new events in arrival order, retries by due time, or the newest first.
    var first = Kind.new
    /// Whether to take only the `first` kind.
    var isExclusive = false

    /// The kinds to take, in order, for as long as there is capacity.
    var kinds: [Kind] {
        if isExclusive { return [first] }
        return first == .retries ? [.retries, .new] : [first, .retries]
    }
}

/// The subscribers that have events to claim.
struct DueQueues: Equatable {
    private(set) var all: Set<Subscriber.ID> = []
    private(set) var withNewEvents: Set<Subscriber.ID> = []

    mutating func insert(_ subscriber: Subscriber.ID, hasNewEvents: Bool) {
        all.insert(subscriber)
        if hasNewEvents {
            withNewEvents.insert(subscriber)
        }
    }

    mutating func remove(_ subscriber: Subscriber.ID) {
        all.remove(subscriber)
        withNewEvents.remove(subscriber)
    }
}

/// The result of a delivery attempt, or a claim renewal.
enum Settlement: Sendable {
    case delivered(StoredEvent.Key)
    case postponed(StoredEvent.Key, by: Duration)

    /// The longest valid delay.
    ///
    /// A longer one means that a clock was set back, so the event is made due immediately.
    static let maxDelay = Duration.seconds(120)

    var key: StoredEvent.Key {
        switch self {
        case .delivered(let key), .postponed(let key, _): key
        }
    }
}

extension Subscriber.ID {
    /// Not a valid name for a subscriber.
    static let waitingRoomName = "~waiting"

    /// The queue for the pushes of an app without subscribers (see `WaitingRoom`).
    static func waitingRoom(of app: App) -> Subscriber.ID {
        Subscriber.ID(app: app.id, name: waitingRoomName, corporation: app.corporation)
    }

    var isWaitingRoom: Bool { name == Self.waitingRoomName }

    /// `APPID/NAME`, followed by `/CORPID` for WeCom.
    var queueName: String { [app.rawValue, name, corporation].compactMap(\.self).joined(separator: "/") }

    /// Parses a queue name, or returns nil if it is malformed.
    ///
    /// The name is untrusted, because any Redis client could have written it.
    init?(queueName: String) {
        let parts = queueName.utf8.split(separator: UInt8(ascii: "/")).map { String(utf8: $0) }
        let isPart = { (part: String) in part.isName() || part == Self.waitingRoomName }
        guard (2...3).contains(parts.count), parts.allSatisfy(isPart) else { return nil }
        self.init(app: AppID(parts[0]), name: parts[1], corporation: parts.dropFirst(2).first)
    }
}
