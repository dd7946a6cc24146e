package import FoundationEssentials
package import KeeperCore

/// Where events wait for their subscribers: `RedisInbox` in a cluster, and `SQLiteInbox` on a node's own disk.
///
/// Each subscriber has a queue. Whoever takes an event from it has a claim for some time, and settles that when the
/// subscriber has the event or has failed. An event whose claim runs out is due again, so none is lost with a process.
///
/// Events and notes arrive sealed. Each method runs at most once and ends within three seconds; after `timedOut` it may
/// have run.
package protocol Inbox: Sendable {
    /// Stores events safely, and returns what became of each; pass a hundred at most.
    ///
    /// Beyond the size limit, the largest queue loses its oldest events. An empty list tests whether the inbox works.
    func add(_ arrivals: [Arrival]) async throws(StoreError) -> [Arrival.Outcome]

    /// The subscribers that have events, due or not.
    ///
    /// A node that has claims must call this every second, or the others take it for dead.
    func subscribersWithEvents() async throws(StoreError) -> Set<Subscriber.ID>

    /// Claims up to `limit` events, and about a megabyte; the new ones among them are in their order.
    ///
    /// New events get the first half of the places, and those that are due again the second, so that both kinds make
    /// progress. Each takes what the other leaves. The half is rounded up, so with a `limit` of 1, new events come first.
    func claim(_ claim: Claim, from subscriber: Subscriber.ID, limit: Int) async throws(StoreError) -> [StoredEvent]

    /// Ends claims; an id that is not in the queue is no error.
    func settle(_ settlements: [Settlement]) async throws(StoreError)

    /// Makes all of a subscriber's events due, except those that a node is delivering.
    func retryNow(_ subscriber: Subscriber.ID) async throws(StoreError)

    /// Empties a subscriber's queue, and returns how many events it had.
    func discard(_ subscriber: Subscriber.ID) async throws(StoreError) -> Int

    /// Drops up to a few thousand events that were received before this time, and counts them as lost.
    func expire(receivedBefore cutoff: Date) async throws(StoreError)

    func report() async throws(StoreError) -> InboxReport

    /// The notes of the last hundred events, newest first.
    func recentNotes() async throws(StoreError) -> [String]

    func close() async
}

/// An event as it waits in a queue.
package struct StoredEvent: Equatable, Identifiable, Sendable {
    /// 32 hexadecimal digits.
    package let id: String
    /// In whole milliseconds.
    package let receivedAt: Date
    package let sealedMessage: String

    package init(id: String, receivedAt: Date, sealedMessage: String) {
        self.id = id
        self.receivedAt = receivedAt
        self.sealedMessage = sealedMessage
    }
}

/// An event on its way into the inbox.
package struct Arrival: Sendable {
    package enum Outcome: String, Sendable {
        case stored
        /// It is stored, and this node has a claim on it in the queue of `replier`.
        case claimed
        case duplicate
        /// `signatureMark` is known and `mark` is not, so nothing was stored.
        case reusedSignature
    }

    package let event: StoredEvent
    package let subscribers: [Subscriber.ID]
    /// For five hours, another arrival with this mark is a duplicate.
    package let mark: String
    /// For a push whose signature does not cover its body.
    package var signatureMark: String?
    /// The one of `subscribers` to which this node is about to deliver it.
    package var replier: Subscriber.ID?
    /// For `recentNotes`.
    package var note: String?

    package init(_ event: StoredEvent, for subscribers: [Subscriber.ID], mark: String) {
        self.event = event
        self.subscribers = subscribers
        self.mark = mark
    }
}

/// Who takes events from a queue, and so when they are due again if nobody settles them.
package enum Claim: Sendable {
    /// This node, for long enough to wait its turn and deliver, or until the node has gone missing.
    case byThisNode
    /// A client that fetches, for a minute.
    case byClient

    var duration: Duration { self == .byThisNode ? .seconds(75) : .seconds(60) }
}

/// What became of a claimed event.
package struct Settlement: Sendable {
    package enum Outcome: Sendable {
        case done
        /// The event leaves the queue, and the failure is reported like any other.
        case doneDespite(DeliveryFailure)
        /// The delay may be two minutes at most.
        case failed(DeliveryFailure, retryAfter: Duration)
    }

    let eventID: String
    let subscriber: Subscriber.ID
    let outcome: Outcome

    package init(_ eventID: String, of subscriber: Subscriber.ID, _ outcome: Outcome) {
        self.eventID = eventID
        self.subscriber = subscriber
        self.outcome = outcome
    }
}
