import Basics
import KeeperConfiguration
import KeeperCore

/// A text message from a made-up user, with the fields that WeChat would send.
///
/// Source: https://developers.weixin.qq.com/doc/offiaccount/Message_Management/Receiving_standard_messages.html
struct TestMessage {
    /// This is not a valid openid, so a program that writes back through WeChat's API reaches nobody.
    private static let sender = "wxkeeper-test"

    let text: String
    let app: App
    /// The `MsgId`, which must be new each time, because both the queues and SDKs drop duplicates.
    let id: Int
    let unixSeconds: Int

    var xml: String {
        // `]]>` would end the CDATA section, so split it across two.
        let content = String(utf8: Array(text.utf8).replacing("]]>".utf8, with: "]]]]><![CDATA[>".utf8))
        // WeCom's SDKs expect this field, but nodes do not know its value.
        let agent = app.corporation == nil ? "" : "<AgentID>0</AgentID>"
        return """
            <xml><ToUserName><![CDATA[\(receiver)]]></ToUserName>\
            <FromUserName><![CDATA[\(Self.sender)]]></FromUserName><CreateTime>\(unixSeconds)</CreateTime>\
            <MsgType><![CDATA[text]]></MsgType><Content><![CDATA[\(content)]]></Content>\
            <MsgId>\(id)</MsgId>\(agent)</xml>
            """
    }

    var json: String {
        """
        {"ToUserName":"\(receiver)","FromUserName":"\(Self.sender)","CreateTime":\(unixSeconds),"MsgType":"text",\
        "Content":\(JSON.quoted(text)),"MsgId":\(id)}
        """
    }

    private var receiver: String { app.corporation ?? app.id.rawValue }
}
