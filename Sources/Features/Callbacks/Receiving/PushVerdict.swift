import KeeperConfiguration

/// Decides who answers a push, once it is stored.
enum PushVerdict: Equatable {
    /// Nobody answers, so that WeChat tries again.
    case silence
    case reusedSignature
    case duplicate
    /// We answer `success`.
    case success
    /// The subscriber answers; if it fails or is late, we answer `success`.
    case replyIfInTime(Subscriber)
    /// The subscriber answers, or nobody.
    case replyOnly(Subscriber)

    /// How long a push waits for `replyIfInTime`: WeChat waits five seconds, and the reply has to travel.
    static let replyIfInTimeLimit = Duration.milliseconds(4500)
    /// How long it waits for `replyOnly`: after 17 seconds, the load balancer would send the push to another node.
    static let replyOnlyLimit = Duration.seconds(15)

    /// - Parameter outcome: nil if the push could not be stored.
    init(for push: IncomingPush, storedAs outcome: Arrival.Outcome?) {
        // A queue needs the event, and a plain signature has to be remembered. Any other push is only listed on the page.
        let mustBeStored = !push.queued.isEmpty || push.plainSignature != nil

        switch (outcome, push.replier) {
        case (nil, _) where mustBeStored: self = .silence
        case (.reusedSignature, _): self = .reusedSignature
        case (_, let replier?) where replier.replies == .only: self = .replyOnly(replier)
        case (.claimed, let replier?): self = .replyIfInTime(replier)
        case (.duplicate, _): self = .duplicate
        default: self = .success
        }
    }

    /// What the operator is told about a reply; nil if it came in time, or nobody can have missed it.
    /// - Parameter isLate: Whether the push had stopped waiting for it.
    static func failure(of reply: PassiveReply, to push: IncomingPush, isLate: Bool) -> DeliveryFailure? {
        guard isLate else { return nil }
        guard reply == .nothing, push.replier?.replies == .ifInTime else { return .lateReply }
        // Some bots let a user's message time out on purpose, and keep the reply for WeChat's next attempt.
        return push.head.event == nil ? .lateWithoutReply : nil
    }
}
