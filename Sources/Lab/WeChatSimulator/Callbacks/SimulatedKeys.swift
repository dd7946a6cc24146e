import Basics
import FoundationEssentials

/// Callback keys, as configured in WeChat's console or in a subscriber.
///
/// This deliberately shares no code with the nodes, so tests cannot pass because both sides have the same bug.
package struct SimulatedKeys: Sendable {
    package var token: String
    /// Nil in plain mode.
    package var aesKey: String?
    /// The appid, or WeCom's corpid.
    package var receiver: String

    /// Generates random keys for safe mode.
    package init(receiver: String) {
        let aesKey = Crypto.randomBytes(22).hex.dropLast()
        self.init(token: Crypto.randomBytes(12).hex, aesKey: String(aesKey), receiver: receiver)
    }

    package init(token: String, aesKey: String?, receiver: String) {
        self.token = token
        self.aesKey = aesKey
        self.receiver = receiver
    }

    /// The keys as fields of a YAML flow mapping.
    package var yaml: String {
        let rest = aesKey.map { "aes-key: { value: '\($0)' }" } ?? "mode: plain"
        return "token: { value: '\(token)' }, \(rest)"
    }

    func signature(_ parts: String...) -> String {
        Crypto.sha1((parts + [token]).sorted().joined().utf8).hex
    }

    /// Encrypts a message for the `Encrypt` element.
    ///
    /// Pass `claimedLength` to override the length field.
    func encrypt(_ message: String, claimedLength: Int? = nil) -> String {
        let length = claimedLength ?? message.utf8.count
        var plain = Crypto.randomBytes(16) + [24, 16, 8, 0].map { UInt8(length >> $0 & 0xFF) }
        plain += (message + receiver).utf8
        let padding = 32 - plain.count % 32
        plain += repeatElement(UInt8(padding), count: padding)
        return Data(Crypto.encryptCBC(plain, key: key, iv: Array(key.prefix(16)))).base64EncodedString()
    }

    /// Decrypts the message in an envelope.
    ///
    /// Returns nil if the signature, key or receiver is wrong.
    func decrypt(_ envelope: String, signature given: String?, timestamp: String?, nonce: String?) -> String? {
        guard let text = envelope.callbackField("Encrypt"), let timestamp, let nonce else { return nil }
        guard given == signature(timestamp, nonce, text), let encrypted = Data(base64Encoded: text) else { return nil }
        guard let plain = Crypto.decryptCBC(Array(encrypted), key: key, iv: Array(key.prefix(16))) else { return nil }

        let length = plain.dropFirst(16).prefix(4).reduce(0) { $0 << 8 | Int($1) }
        let content = plain.dropFirst(20).dropLast(Int(plain.last ?? 0))
        guard content.dropFirst(length).elementsEqual(receiver.utf8) else { return nil }
        return String(utf8: content.prefix(length))
    }

    /// Encrypts a reply as a program would.
    func encryptedReply(_ message: String) -> String {
        let text = encrypt(message)
        let timestamp = "\(Int(Date.now.timeIntervalSince1970))"
        return """
            <xml><Encrypt><![CDATA[\(text)]]></Encrypt><MsgSignature>\(signature(timestamp, "7", text))</MsgSignature>\
            <TimeStamp>\(timestamp)</TimeStamp><Nonce>7</Nonce></xml>
            """
    }

    /// Decrypts a reply, or returns nil if WeChat would reject it.
    func decryptReply(_ body: String) -> String? {
        decrypt(
            body,
            signature: body.callbackField("MsgSignature"),
            timestamp: body.callbackField("TimeStamp"),
            nonce: body.callbackField("Nonce")
        )
    }

    private var key: [UInt8] { Array(Data(base64Encoded: (aesKey ?? "") + "=") ?? Data(count: 32)) }
}

extension String {
    /// Returns the value of the first XML element or JSON field with the given name.
    package func callbackField(_ name: String) -> String? {
        if hasPrefix("{") {
            return JSON.fields(utf8)?.first { $0.name == name }?.value
        }
        guard let opening = utf8.firstRange(of: "<\(name)>".utf8) else { return nil }
        let rest = utf8[opening.upperBound...]
        guard let closing = rest.firstRange(of: "</\(name)>".utf8) else { return nil }
        let content = rest[..<closing.lowerBound]
        return String(utf8: content.starts(with: "<![CDATA[".utf8) ? content.dropFirst(9).dropLast(3) : content)
    }
}
