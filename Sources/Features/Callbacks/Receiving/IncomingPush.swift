import HTTPServer
import KeeperConfiguration

/// A push that has passed its checks, and who is to get it.
struct IncomingPush {
    let app: App
    /// Byte for byte as WeChat wrote it.
    let message: [UInt8]
    let head: MessageHead
    /// Those of the app, for the reply.
    let keys: CallbackKeys
    /// Only in plain mode, where it does not cover the body, and so must be good for just one.
    let plainSignature: String?
    /// Those who want this type of message.
    private let subscribers: [Subscriber]

    init(_ message: [UInt8], for app: App, keys: CallbackKeys, query: RequestParameters) {
        let head = MessageHead(of: message)
        self.app = app
        self.message = message
        self.head = head
        self.keys = keys
        plainSignature = keys.cipher == nil ? query["signature"] : nil
        let interested = app.callback?.subscribers.filter { head.isAmong($0.types) } ?? []
        subscribers = interested.map { subscriber in
            var subscriber = subscriber
            if subscriber.replies == .ifInTime, Self.isPayment(head) {
                subscriber.replies = .only
            }
            return subscriber
        }
    }

    /// Those in whose queues it is to wait.
    var queued: [Subscriber.ID] { subscribers.filter { $0.replies != .only }.map(\.id) }

    /// The one whose answer goes to WeChat, if any.
    var replier: Subscriber? { subscribers.first { $0.replies != .never } }

    /// The reply to a virtual payment event is a decision, and WeChat repeats the event until it gets one that accepts.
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
