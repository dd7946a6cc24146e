import Basics

/// Reads the top level of a push, a message or a reply, in linear time; it may come from a stranger.
enum Envelope {
    enum Format {
        case xml
        case json

        var contentType: String { self == .xml ? "text/xml" : "application/json" }
    }

    /// In compatible mode, all members of the message come before `Encrypt`.
    private static let maxJSONMembers = 256
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
    private static let whiteSpace = Array(" \t\r\n".utf8)

    /// What the body looks like; nil for neither.
    static func format(of body: [UInt8]) -> Format? {
        switch content(of: body).first {
        case UInt8(ascii: "<"): .xml
        case UInt8(ascii: "{"): .json
        default: nil
        }
    }

    /// Whether the body is an XML document without a DOCTYPE, or a JSON object.
    static func isWellFormed(_ body: [UInt8]) -> Bool {
        let document = content(of: body).map(harmless)
        guard format(of: body) == .json else { return XMLReader.texts(ofChildren: [], in: document) != nil }
        return JSON.Object(document, limit: maxJSONMembers) != nil
    }

    /// The text of `Encrypt`; nil if there is none, or the body is malformed.
    static func ciphertext(in body: [UInt8]) -> String? {
        guard format(of: body) == .json else { return fields(["Encrypt"], in: body)["Encrypt"] }
        return JSON.Object(content(of: body).map(harmless), limit: maxJSONMembers)?.string("Encrypt")
    }

    /// Those of these fields that the body has, with `_` for all but ASCII; none if it is malformed.
    static func fields(_ names: [String], in body: [UInt8]) -> [String: String] {
        let document = content(of: body).map(harmless)
        guard format(of: body) == .json else {
            return XMLReader.texts(ofChildren: names, in: document)?.mapValues(\.trimmed) ?? [:]
        }
        let members = JSON.fields(document, limit: maxJSONMembers) ?? []
        let wanted = members.filter { names.contains(where: $0.name.hasSameBytes) }
        return Dictionary(wanted.map { ($0.name, $0.value) }) { first, _ in first }
    }

    private static func content(of body: [UInt8]) -> ArraySlice<UInt8> {
        let start = body.starts(with: byteOrderMark) ? byteOrderMark.count : 0
        return body[start...].drop(while: whiteSpace.contains)
    }

    /// A message has whatever a user has typed, and XML allows no control characters.
    ///
    /// The fields that we read are ASCII, so we lose nothing by replacing all else.
    private static func harmless(_ byte: UInt8) -> UInt8 {
        byte.isVisible || whiteSpace.contains(byte) ? byte : UInt8(ascii: "_")
    }
}
