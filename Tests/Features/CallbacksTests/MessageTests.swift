import Basics
import Testing

@testable import Callbacks

@Suite struct MessageAndReplyTests {
    private let keys = CallbackKeys(token: "AAAAA", aesKey: Vector.weChatKey, receiver: "wxba5fad812f8e6fb9")
    private let stamp = CallbackKeys.Stamp(
        timestamp: "1713424427",
        nonce: "415670741",
        random: Array("707722b803182950".utf8)
    )

    @Test(arguments: [
        ("<xml><MsgType>text</MsgType><Content><![CDATA[<Event>subscribe</Event>]]></Content></xml>", "text"),
        ("<xml><MsgType>event</MsgType><Event><![CDATA[CLICK]]></Event></xml>", "CLICK"),
        (#"{"MsgId":24567890123456789012,"MsgType":"event","Event":"debug_demo"}"#, "debug_demo"),
        (#"{"Content":"\ud83d","\udc00":"\x","MsgType":"text"}"#, "text"),
        ("<xml><InfoType>component_verify_ticket</InfoType></xml>", "component_verify_ticket"),
        ("<xml><MsgType><![CDATA[<b>]]></MsgType></xml>", "unknown"),
        ("<xml><Content><![CDATA[a[b[0]]>1]]></Content><MsgType>text</MsgType></xml>", "text"),
        (
            "<xml><Content><![CDATA[]]></Content><MsgType>x</MsgType><Content>]]></Content><MsgType>text</MsgType></xml>",
            "text"
        ),
        ("<xml><MsgType>link</MsgType><Title><![CDATA[a[b[0]]>1]]></Title></xml>", "link"),
        ("<xml><MsgType>link</MsgType><Title><![CDATA[]]></Title><Event>subscribe</Event></xml>", "link"),
    ])
    func `the type is the event name, falling back to the message type`(message: String, type: String) {
        #expect(MessageHead(of: Array(message.utf8)).type == type)
    }

    @Test func `a type filter ignores case, matches MsgType or Event, and passes malformed messages`() {
        let click = MessageHead(of: Array("<xml><MsgType>event</MsgType><Event>CLICK</Event></xml>".utf8))

        #expect([[], ["click"], ["event"], ["text"]].map(click.matches) == [true, true, true, false])
        #expect(MessageHead(of: Array("<xml>".utf8)).matches(types: ["text"]))
        #expect(MessageHead(of: Array("<xml><MsgType>event</MsgType>]]><Event>CLICK".utf8)).matches(types: ["click"]))
    }

    @Test func `an encrypted reply matches WeChat's example and round-trips`() {
        let message = Array(#"{"demo_resp":"good luck"}"#.utf8)
        let body = PassiveReply.body(with: message, as: .json, keys: keys, stamp: stamp)

        #expect(String(utf8: body).contains(#""MsgSignature":"1b9339964ed2e271e7c7b6ff2b0ef902fc94dea1""#))
        #expect(String(utf8: body).contains(#""TimeStamp":1713424427"#))
        #expect(PassiveReply(body: body, keys: keys) == .message(message))
    }

    @Test func `a reply signed with a different token is invalid`() {
        let body = PassiveReply.body(with: Array("<xml/>".utf8), as: .xml, keys: keys, stamp: stamp)
        let otherKeys = CallbackKeys(token: "BBBBB", aesKey: Vector.weChatKey, receiver: "wxba5fad812f8e6fb9")

        #expect(PassiveReply(body: body, keys: otherKeys) == nil)
    }

    @Test(arguments: [
        "ok", "<!DOCTYPE html><html><body>Hello</body></html>", "<br /><b>Warning</b>: in index.php", "{",
        #"{"a":"x""y"}"#, #"{"a":{"b":"x""y"}}"#, #"{"a":tru}"#, #"{"a":[1,]}"#, #"{"a":["\x"]}"#, #"{"a":1.2.3}"#,
        "{\"a\":\"two\nlines\"}",
    ])
    func `a body that is neither a message nor success is invalid`(body: String) {
        #expect(PassiveReply(body: Array(body.utf8), keys: keys) == nil)
    }

    @Test(arguments: ["ok", "null", "ignored MsgType", "收到", "[]", #"{"errcode":0}"#, "<p>done</p>", "<xml></xml>"])
    func `for WeCom, any body that is not meant as a message is an acknowledgement`(body: String) {
        #expect(PassiveReply(body: Array(body.utf8), keys: weComKeys) == .nothing)
    }

    @Test(arguments: ["<xml><Encrypt>x</Encrypt></xml>", "<xml><MsgType>text</MsgType>", "Warning<xml><Encrypt>x"])
    func `for WeCom, a broken message is still invalid`(body: String) {
        #expect(PassiveReply(body: Array(body.utf8), keys: weComKeys) == nil)
    }

    @Test func `a JSON reply may have values of every type`() {
        let body = Array(#"{"a":[{"b":"你好\n\ud83d\ude00"},null,true,-1.5e3,24567890123456789012],"c":{}}"#.utf8)
        #expect(PassiveReply(body: body, keys: keys) == .message(body))
    }

    private var weComKeys: CallbackKeys {
        CallbackKeys(token: "AAAAA", aesKey: Vector.weChatKey, isWeCom: true)
    }

    @Test(arguments: ["", "success", "success\n", "SUCCESS", "Success", "\"success\"", "\"\"", "\u{FEFF}success"])
    func `an empty body or any variant of success means no reply`(body: String) {
        #expect(PassiveReply(body: Array(body.utf8), keys: keys) == .nothing)
    }
}
