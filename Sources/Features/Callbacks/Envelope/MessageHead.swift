import Basics
import KeeperConfiguration

/// The few fields of a message that decide who gets it, and that its envelope repeats.
///
/// A field is nil if it is missing or has other characters than an id, so each is safe to show and needs no escaping.
struct MessageHead {
    let format: Envelope.Format
    let toUser: String?
    let fromUser: String?
    /// Only WeCom's applications have one.
    let agentID: String?
    /// `MsgType`, such as `text` or `event`.
    let messageType: String?
    /// `Event`, such as `subscribe`.
    let event: String?

    init(of message: [UInt8]) {
        let names = ["ToUserName", "FromUserName", "AgentID", "MsgType", "Event", "InfoType"]
        let fields = Envelope.fields(names, in: message).filter { $0.value.isName(punctuation: "._-@") }
        format = Envelope.format(of: message) ?? .xml
        toUser = fields["ToUserName"]
        fromUser = fields["FromUserName"]
        agentID = fields["AgentID"]
        messageType = fields["MsgType"]
        // In any other kind of message, an `Event` can only be something that a user has typed.
        let mayBeEvent = messageType?.equalsIgnoringCase("event") ?? true
        // What WeChat tells a third-party platform has neither `MsgType` nor `Event`.
        let namedEvent = fields["Event"] ?? fields["InfoType"]
        event = mayBeEvent ? namedEvent : nil
    }

    /// What `/events` and the page call its type.
    var type: String { event ?? messageType ?? "unknown" }

    /// Whether a subscriber with these `types` wants it; if its type cannot be read, everybody does.
    func isAmong(_ types: [String]) -> Bool {
        let ownTypes = [messageType, event].compactMap(\.self)
        let lacksEventName = messageType == "event" && event == nil
        if types.isEmpty || ownTypes.isEmpty || lacksEventName { return true }
        return ownTypes.contains { types.contains(where: $0.equalsIgnoringCase) }
    }
}
