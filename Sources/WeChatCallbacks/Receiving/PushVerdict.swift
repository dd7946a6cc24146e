import KeeperCore
import KeeperStore

/// Decides who answers a push, once the inbox has had it.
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

    /// How long after its arrival a push waits for `replyIfInTime`: WeChat waits five seconds, and the reply has to travel.
    static let replyTimeout = Duration.milliseconds(4500)

    /// - Parameter outcome: nil if the push could not be stored.
    init(for push: IncomingPush, storedAs outcome: Arrival.Outcome?) {
        // A push that is for no queue, and whose signature covers it, is stored only to be listed on the page.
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
}
