/// Something that is wrong with WeChat's callbacks; the core only passes it on.
///
/// Other versions read its `Codable` form, as they do that of `Alarm`.
package enum CallbackAlarm: Hashable, Codable, Sendable {
    /// The subscriber's oldest event has waited five minutes or more, or an event does not decrypt.
    case eventsWaiting(Subscriber.ID, count: Int, age: Duration, DeliveryFailure?)
    /// Events were dropped within the last hour, at the size limit or after three days.
    case eventsLost(Subscriber.ID, count: Int)
    /// Within the last five minutes, a subscriber has failed a push to which only it may respond.
    case pushesUnanswered(Subscriber.ID, DeliveryFailure)
    /// Within the last five minutes, WeChat got `success` in place of a reply that was late or unusable.
    case replyDropped(Subscriber.ID, DeliveryFailure)
    /// A node has refused several pushes for this app in a row.
    case pushesRefused(AppID, at: NodeName, CallbackRefusal)
    /// A node has not run for a minute, and Redis does not have these events of its outbox.
    case eventsStranded(NodeName, count: Int)
    /// A pull subscriber has used up its share of Redis, so its further events wait on the nodes' disks.
    case queueFull(Subscriber.ID)
    /// Redis works for the tokens, but not for this node's events.
    case queueFailing(NodeName, StoreError)
    /// Redis ran out of memory, so the node has deleted the queues and offers no events for ten minutes.
    case queueSuspended(NodeName)
    case outboxFilling(NodeName, percent: Int)
    /// The node cannot store pushes, and so does not acknowledge them.
    case outboxFailing(NodeName, StoreError)
    /// Within the last hour the node has found its file damaged, and so lost the events in it.
    case fileDamaged(NodeName)
    /// A node is running again without the outbox that had these events, of which Redis has no copy.
    case outboxReplaced(NodeName, count: Int)

    package var kind: Alarm.Kind {
        switch self {
        case .eventsWaiting, .eventsStranded: .eventsWaiting
        case .eventsLost, .fileDamaged, .outboxReplaced: .eventsLost
        case .pushesUnanswered, .replyDropped: .pushesUnanswered
        case .pushesRefused: .pushesRefused
        case .outboxFilling, .queueFull: .inboxFilling
        case .outboxFailing, .queueFailing, .queueSuspended: .inboxFailing
        }
    }

    /// The subscriber, the app or the absent node that it is about.
    var topic: String? {
        switch self {
        case .eventsWaiting(let id, _, _, _), .eventsLost(let id, _): id.description
        case .pushesUnanswered(let id, _), .replyDropped(let id, _), .queueFull(let id): id.description
        case .pushesRefused(let app, _, _): app.rawValue
        case .eventsStranded(let node, _), .outboxReplaced(let node, _): node.rawValue
        case .outboxFilling, .outboxFailing, .queueFailing, .queueSuspended, .fileDamaged: nil
        }
    }
}
