package import Basics
package import CurlClient

/// A push as WeChat would send it, but signed and encrypted with a subscriber's keys.
package struct OutgoingPush: Codable, Sendable {
    /// The percent-encoded query, without the `?`.
    package let query: String
    package let contentType: String
    let bodyBytes: [UInt8]

    private enum CodingKeys: String, CodingKey {
        case query, contentType, body
    }

    init(_ message: [UInt8], keys: CallbackKeys, stamp: CallbackKeys.Stamp) {
        let head = MessageHead(of: message)
        let encrypted = keys.encrypt(message, stamp: stamp)

        var fields = [(name: "timestamp", value: stamp.timestamp), (name: "nonce", value: stamp.nonce)]
        if !keys.isWeCom {
            fields.append(("signature", keys.signature(of: [stamp.timestamp, stamp.nonce])))
            fields += head.fromUser.map { [("openid", $0)] } ?? []
            fields += encrypted == nil ? [] : [("encrypt_type", "aes")]
        }
        fields += encrypted.map { [("msg_signature", $0.signature)] } ?? []

        query = Form.encode(fields)
        contentType = head.format.contentType
        bodyBytes = encrypted.map { Self.envelope(around: $0.ciphertext, head: head) } ?? message
    }

    /// Builds the request to a subscriber at `url`, keeping any query that the URL already has.
    package func request(to url: HTTPURL, eventID: String) -> CurlRequest {
        var url = url
        url.query = [url.query, query].compactMap(\.self).joined(separator: "&")
        let headers = ["Content-Type": contentType, "User-Agent": "Mozilla/4.0", "X-Wxkeeper-Event": eventID]
        var request = CurlRequest(url, method: "POST", headers: headers, body: bodyBytes)

        // A program may keep working after it has responded, or respond twice. On a reused connection, the next push
        // would then go unread, or get this push's response.
        request.sharesConnection = false
        // Ask the subscriber to close first. Otherwise a backlog would leave all our local ports in TIME_WAIT.
        request.headers["Connection"] = "close"
        return request
    }

    private static func envelope(around ciphertext: String, head: MessageHead) -> [UInt8] {
        let toUser = head.toUser ?? ""
        switch head.format {
        case .json:
            return JSON.encode(["ToUserName": toUser, "Encrypt": ciphertext])
        case .xml:
            let agent = head.agentID.map { "<AgentID><![CDATA[\($0)]]></AgentID>" } ?? ""
            let fields = "<ToUserName><![CDATA[\(toUser)]]></ToUserName><Encrypt><![CDATA[\(ciphertext)]]></Encrypt>"
            return Array("<xml>\(fields)\(agent)</xml>".utf8)
        }
    }
}

// In JSON, the body is encoded as a string.
extension OutgoingPush {
    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        query = try container.decode(String.self, forKey: .query)
        contentType = try container.decode(String.self, forKey: .contentType)
        bodyBytes = Array(try container.decode(String.self, forKey: .body).utf8)
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(query, forKey: .query)
        try container.encode(contentType, forKey: .contentType)
        try container.encode(String(utf8: bodyBytes), forKey: .body)
    }
}
