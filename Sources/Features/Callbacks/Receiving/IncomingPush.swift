import HTTPServer
import KeeperConfiguration

/// A verified push, and the subscribers that should receive it.
struct IncomingPush {
    let app: App
    /// The message exactly as WeChat wrote it.
    let message: [UInt8]
    let head: MessageHead
    /// The app's keys, for encrypting the reply.
    let keys: CallbackKeys
    /// The signature, if the push is in plain mode.
    ///
    /// Plain signatures do not cover the body, so we must prevent their reuse with a different body.
    let plainSignature: String?
    /// The subscribers that want this type of message.
    private let subscribers: [Subscriber]

    init(_ message: [UInt8], for app: App, keys: CallbackKeys, query: RequestParameters) {
        let head = MessageHead(of: message)
        self.app = app
        self.message = message
        self.head = head
        self.keys = keys
        plainSignature = keys.cipher == nil ? query["signature"] : nil
        let interested = app.callback?.subscribers.filter { head.matches(types: $0.types) } ?? []
        subscribers = interested.map { subscriber in
            var subscriber = subscriber
            if subscriber.replies == .ifInTime, Self.isPayment(head) {
                subscriber.replies = .only
            }
            return subscriber
        }
    }

    /// The subscribers whose queues receive the push.
    var queued: [Subscriber.ID] { subscribers.filter { $0.replies != .only }.map(\.id) }

    /// The subscriber whose reply is sent to WeChat, if any.
    var replier: Subscriber? { subscribers.first { $0.replies != .never } }

    /// Whether this is a virtual payment event.
    ///
    /// The reply accepts or rejects the event, and WeChat retries until it is accepted.
    ///
    /// Sources:
    /// https://developers.weixin.qq.com/miniprogram/dev/wxcloudservice/wxcloud/guide/wechatpay/virtual-payment-callback
    /// https://developers.weixin.qq.com/minigame/dev/guide/open-ability/virtual-payment/event.html
    private static func isPayment(_ head: MessageHead) -> Bool {
        guard let event = head.event?.lowercased() else { return false }
        let isGamePayment = event.hasPrefix("minigame_") && (event.contains("pay") || event.contains("deliver"))
        return event.hasPrefix("xpay_") || isGamePayment
    }
}
