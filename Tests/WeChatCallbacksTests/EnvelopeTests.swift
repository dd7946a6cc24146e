import Testing

@testable import WeChatCallbacks

@Suite struct EnvelopeTests {
    @Test(arguments: [
        "<xml><ToUserName><![CDATA[gh_1]]></ToUserName><Encrypt><![CDATA[a+b/c=]]></Encrypt></xml>",
        "\u{FEFF}\n<?xml version='1.0' encoding='GBK'?>\n<xml>\n  <Encrypt>\n a+b/c= </Encrypt>\n</xml>\n",
        "<xml><Content><![CDATA[<Encrypt>no</Encrypt> 你好\u{14}\0]]></Content><Encrypt>a+b/c=</Encrypt></xml>",
        "<xml><Inner><Encrypt>no</Encrypt></Inner><Encrypt>a+b/c=</Encrypt><Encrypt>no</Encrypt></xml>",
        #"{"ToUserName":"gh_1","MsgId":24567890123456789012,"List":[{"Encrypt":"no"}],"Encrypt":"a+b\/c="}"#,
    ])
    func `the ciphertext is found whatever else the body has`(body: String) {
        #expect(Envelope.ciphertext(in: Array(body.utf8)) == "a+b/c=")
    }

    @Test(arguments: [
        "", "<xml/>", "<Encrypt>abc</Encrypt>", "<xml><Encrypt>abc</Encrypt>", #"{"Encrypt":1}"#,
        "<!DOCTYPE xml><xml><Encrypt>abc</Encrypt></xml>",
        "<!DOCTYPE xml [<!ENTITY e 'abc'>]><xml><Encrypt>&e;</Encrypt></xml>",
        "<!DOCTYPE xml [<!ENTITY e SYSTEM 'file:///etc/passwd'>]><xml><Encrypt>&e;</Encrypt></xml>",
    ])
    func `a body that is malformed or has a DOCTYPE has none`(body: String) {
        #expect(Envelope.ciphertext(in: Array(body.utf8)) == nil)
    }

    @Test(arguments: [(depth: 100, times: 1), (1, 6000)])
    func `a document with too many elements has none`(depth: Int, times: Int) {
        let nest = String(repeating: "<a>", count: depth) + String(repeating: "</a>", count: depth)
        let nesting = String(repeating: nest, count: times)

        #expect(Envelope.ciphertext(in: Array("<xml><Encrypt>abc</Encrypt>\(nesting)</xml>".utf8)) == nil)
    }
}
