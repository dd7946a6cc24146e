import KeeperConfiguration

/// Decides how to respond to a push after the attempt to store it.
enum PushDecision: Equatable {
    /// Let the request time out, so that WeChat retries.
    case noResponse
    case reusedSignature
    case duplicate
    /// Respond with `success`.
    case success
    /// Respond with the subscriber's reply, or with `success` if the subscriber fails or is late.
    case replyIfInTime(Subscriber)
    /// Respond with the subscriber's reply, or let the request time out.
    case replyOnly(Subscriber)

    /// The timeout for `replyIfInTime`.
    ///
    /// It leaves time for the reply to arrive before WeChat's five-second deadline.
    static let replyIfInTimeLimit = Duration.milliseconds(4500)
    /// The timeout for `replyOnly`.
    ///
    /// It must be under 17 seconds, after which the load balancer tries another node.
    static let replyOnlyLimit = Duration.seconds(15)

    /// Chooses a response based on the result of storing the push.
    ///
    /// `outcome` is nil if the push could not be stored.
    init(for push: IncomingPush, storedAs outcome: Arrival.Outcome?) {
        // Queues need the event, and a plain signature must be remembered to block reuse. Any other push is stored only
        // to be listed in the console.
        let mustBeStored = !push.queued.isEmpty || push.plainSignature != nil

        switch (outcome, push.replier) {
        case (nil, _) where mustBeStored: self = .noResponse
        case (.reusedSignature, _): self = .reusedSignature
        case (_, let replier?) where replier.replies == .only: self = .replyOnly(replier)
        case (.claimed, let replier?): self = .replyIfInTime(replier)
        case (.duplicate, _): self = .duplicate
        default: self = .success
        }
    }

    /// Returns the failure to report for a late reply, or nil if it was on time or nothing was lost.
    /// - Parameter isLate: Whether we had already stopped waiting for the reply.
    static func failure(of reply: PassiveReply, to push: IncomingPush, isLate: Bool) -> DeliveryFailure? {
        guard isLate else { return nil }
        guard reply == .nothing, push.replier?.replies == .ifInTime else { return .lateReply }
        // Some bots deliberately let a user's message time out, and save the reply for WeChat's next attempt.
        return push.head.event == nil ? .lateWithoutReply : nil
    }
}
