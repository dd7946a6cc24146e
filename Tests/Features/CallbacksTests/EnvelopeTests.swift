import Testing

@testable import Callbacks

@Suite struct EnvelopeTests {
    @Test(arguments: [
        "<xml><ToUserName><![CDATA[gh_1]]></ToUserName><Encrypt><![CDATA[a+b/c=]]></Encrypt></xml>",
        "\u{FEFF}\n<?xml version='1.0' encoding='GBK'?>\n<xml>\n  <Encrypt>\n a+b/c= </Encrypt>\n</xml>\n",
        "<xml><Content><![CDATA[<Encrypt>no</Encrypt> 你好\u{14}\0]]></Content><Encrypt>a+b/c=</Encrypt></xml>",
        "<xml><Inner><Encrypt>no</Encrypt></Inner><Encrypt>a+b/c=</Encrypt><Encrypt>no</Encrypt></xml>",
        #"{"ToUserName":"gh_1","MsgId":24567890123456789012,"List":[{"Encrypt":"no"}],"Encrypt":"a+b\/c="}"#,
        #"{"Content":"<!DOCTYPE \"Encrypt\":\"no\"", "encrypt" : "a\u002Bb/c="}"#,
        "<xml><Content><![CDATA[a[b[0]]>1 <Encrypt> <!DOCTYPE]]></Content><Encrypt>a+b/c=</Encrypt></xml>",
    ])
    func `the ciphertext is found regardless of the other fields`(body: String) {
        #expect(CiphertextScanner.ciphertext(in: Array(body.utf8)) == "a+b/c=")
    }

    @Test(arguments: [
        "", "<xml/>", "<xml><Encrypt>", "<xml><Encrypt></Encrypt></xml>", #"{"Encrypt":1}"#, #"{"Encrypt":"a\"}"#,
        "<?xml version='1.0'?>\n<!DOCTYPE xml><xml><Encrypt>abc</Encrypt></xml>",
        "<!DOCTYPE xml><xml><Encrypt>abc</Encrypt></xml>",
        "<!DOCTYPE xml [<!ENTITY e 'abc'>]><xml><Encrypt>&e;</Encrypt></xml>",
        "<!DOCTYPE xml [<!ENTITY e SYSTEM 'file:///etc/passwd'>]><xml><Encrypt>&e;</Encrypt></xml>",
    ])
    func `no ciphertext is found in a body that lacks Base64 or has a DOCTYPE`(body: String) {
        #expect(CiphertextScanner.ciphertext(in: Array(body.utf8)) == nil)
    }

    @Test(arguments: [(depth: 100, times: 1), (1, 6000)])
    func `parsing stops when a document has too many elements`(depth: Int, times: Int) {
        let nest = String(repeating: "<a>", count: depth) + String(repeating: "</a>", count: depth)
        let nesting = String(repeating: nest, count: times)

        #expect(Envelope.fields(["MsgType"], in: Array("<xml>\(nesting)<MsgType>text</MsgType></xml>".utf8)).isEmpty)
    }
}
