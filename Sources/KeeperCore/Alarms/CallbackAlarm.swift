/// Something that is wrong with WeChat's callbacks; the core only passes it on.
///
/// Other versions read its `Codable` form, as they do that of `Alarm`.
package enum CallbackAlarm: Hashable, Codable, Sendable {
    /// The subscriber's oldest event has waited five minutes or more.
    case eventsWaiting(Subscriber.ID, count: Int, age: Duration, DeliveryFailure?)
    /// Events were dropped within the last hour, at the size limit or after three days.
    case eventsLost(Subscriber.ID, count: Int)
    /// A subscriber with `replies: only` has failed within the last five minutes.
    case pushesUnanswered(Subscriber.ID, DeliveryFailure)
    /// Within the last five minutes, WeChat got `success` in place of a reply that was late or unusable.
    case replyDropped(Subscriber.ID, DeliveryFailure)
    /// A node has refused several pushes for this app in a row.
    case pushesRefused(AppID, at: NodeName, CallbackRefusal)
    case inboxFilling(percent: Int)
    /// - Parameter isSpooling: whether the node keeps the events on its own disk meanwhile.
    case inboxFailing(NodeName, StoreError, isSpooling: Bool)
    /// Redis works, but the node could not keep events on its disk if it failed.
    case spoolFailing(NodeName, StoreError)
    /// Within the last hour the node has found its file damaged, and so lost the events in it.
    case fileDamaged(NodeName)

    package var kind: Alarm.Kind {
        switch self {
        case .eventsWaiting: .eventsWaiting
        case .eventsLost, .fileDamaged: .eventsLost
        case .pushesUnanswered, .replyDropped: .pushesUnanswered
        case .pushesRefused: .pushesRefused
        case .inboxFilling: .inboxFilling
        case .inboxFailing, .spoolFailing: .inboxFailing
        }
    }

    /// The subscriber or the app that it is about.
    var topic: String? {
        switch self {
        case .eventsWaiting(let id, _, _, _), .eventsLost(let id, _): id.description
        case .pushesUnanswered(let id, _), .replyDropped(let id, _): id.description
        case .pushesRefused(let app, _, _): app.rawValue
        case .inboxFilling, .inboxFailing, .spoolFailing, .fileDamaged: nil
        }
    }
}
