/// The response to `POST /admin/push`.
package struct TestPushDocument: Codable, Sendable {
    package enum Outcome: String, Codable, Sendable {
        case delivered
        /// The message is waiting for a pull subscriber.
        case queued
        /// The subscriber's `types` exclude text messages.
        case filtered
        case failed
    }

    package struct Delivery: Codable, Sendable {
        /// The subscriber's id.
        package let id: String
        package let result: Outcome
        /// The decrypted reply, if this is the subscriber that replies.
        package var reply: String?
        /// What failed and what to do, in the request's language.
        package var error: String?
    }

    /// The node that sent the message.
    package let node: String
    /// One entry for each of the app's subscribers, sorted by id.
    package let subscribers: [Delivery]
}
