import Basics

/// A program's response to a push.
enum PassiveReply: Equatable {
    /// An acknowledgement, such as an empty body or `success`.
    case nothing
    /// XML or JSON, byte for byte as the program wrote it.
    case message([UInt8])

    private struct EncryptedJSON: Encodable {
        let ciphertext: String
        let signature: String
        let timestamp: Int?
        let nonce: String

        enum CodingKeys: String, CodingKey {
            case ciphertext = "Encrypt"
            case signature = "MsgSignature"
            case timestamp = "TimeStamp"
            case nonce = "Nonce"
        }
    }

    /// Parses a subscriber's plain or encrypted response.
    ///
    /// Returns nil if the response would make WeChat show the user an error.
    init?(body: [UInt8], keys: CallbackKeys) {
        let fields = Envelope.fields(["Encrypt", "MsgSignature", "TimeStamp", "Nonce"], in: body)
        var message = body
        if let ciphertext = fields["Encrypt"] {
            let signed = [fields["TimeStamp", default: ""], fields["Nonce", default: ""], ciphertext]
            do {
                try keys.check(fields["MsgSignature", default: ""], of: signed)
                message = try keys.decrypt(ciphertext)
            } catch {
                return nil
            }
        }

        // Some of WeCom's replies have no `MsgType`, but a program would not encrypt a document by accident.
        let isEncryptedDocument = fields["Encrypt"] != nil && Envelope.format(of: message) != nil
        let isReply = isEncryptedDocument || Self.hasReplyField(message)
        if keys.isWeCom, !isReply {
            // WeCom takes the status 200 as the acknowledgement, so programs written for it respond with anything.
            self = .nothing
        } else if Envelope.isWellFormed(message) {
            self = .message(message)
        } else if Self.isAcknowledgement(message) {
            self = .nothing
        } else {
            return nil
        }
    }

    /// Whether the body has a field of a reply, even if it is too broken to parse.
    private static func hasReplyField(_ body: [UInt8]) -> Bool {
        let folded = body.map(\.asciiLowercased)
        return ["<encrypt>", "<msgtype>", #""encrypt":"#, #""msgtype":"#].contains { folded.contains(text: $0) }
    }

    /// Accepts the common variants of an empty reply.
    ///
    /// EasyWeChat sends `SUCCESS`, frameworks that encode every result as JSON add quotes, and a PHP file may start
    /// with a byte order mark.
    private static func isAcknowledgement(_ body: [UInt8]) -> Bool {
        let text = String(utf8: Envelope.content(of: body)).trimmed
        return ["", "success", "\"\"", "\"success\""].contains(where: text.equalsIgnoringCase)
    }

    /// Builds the response body that carries a reply to WeChat, in the same format as the push.
    static func body(
        with message: [UInt8],
        as format: Envelope.Format,
        keys: CallbackKeys,
        stamp: CallbackKeys.Stamp
    ) -> [UInt8] {
        guard let (ciphertext, signature) = keys.encrypt(message, stamp: stamp) else { return message }

        switch format {
        case .json:
            let timestamp = Int(stamp.timestamp)
            return JSON.encode(
                EncryptedJSON(ciphertext: ciphertext, signature: signature, timestamp: timestamp, nonce: stamp.nonce)
            )
        case .xml:
            let xml = """
                <xml><Encrypt><![CDATA[\(ciphertext)]]></Encrypt><MsgSignature><![CDATA[\(signature)]]></MsgSignature>\
                <TimeStamp>\(stamp.timestamp)</TimeStamp><Nonce><![CDATA[\(stamp.nonce)]]></Nonce></xml>
                """
            return Array(xml.utf8)
        }
    }
}
