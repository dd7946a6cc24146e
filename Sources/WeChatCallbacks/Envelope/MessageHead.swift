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
        // What WeChat tells a third-party platform has neither `MsgType` nor `Event`.
        event = fields["Event"] ?? fields["InfoType"]
    }

    /// What `/events` and the page call its type.
    var type: String { event ?? messageType ?? "unknown" }

    /// Whether a subscriber with these `types` wants it; if its type cannot be read, everybody does.
    func isAmong(_ types: [String]) -> Bool {
        let ownTypes = [messageType, event].compactMap(\.self)
        if types.isEmpty || ownTypes.isEmpty { return true }
        return ownTypes.contains { types.contains(where: $0.equalsIgnoringCase) }
    }
}
