import Basics

/// The body of a sealed push, which comes from a stranger until its signature has been checked.
enum Envelope {
    /// In compatible mode, all members of the message come before `Encrypt`.
    private static let maxJSONMembers = 256
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
    private static let whiteSpace = Array(" \t\r\n".utf8)

    /// The text of `Encrypt` in XML or JSON, found in linear time; nil if there is none, or the body is malformed.
    static func ciphertext(in body: [UInt8]) -> String? {
        let document = body.trimmingPrefix(byteOrderMark).drop(while: whiteSpace.contains).map(harmless)
        if document.first == UInt8(ascii: "{") {
            return JSON.Object(document, limit: maxJSONMembers)?.string("Encrypt")
        }
        return XMLReader.text(ofChild: "Encrypt", in: document)?.trimmed
    }

    /// In compatible mode the body also has whatever a user has typed, and XML allows no control characters.
    ///
    /// The ciphertext is ASCII, so we lose nothing by replacing all else.
    private static func harmless(_ byte: UInt8) -> UInt8 {
        byte.isVisible || whiteSpace.contains(byte) ? byte : UInt8(ascii: "_")
    }
}
