import Basics

/// Reads the top level of a message or a reply in linear time, whatever a user has typed into it.
enum Envelope {
    enum Format {
        case xml
        case json

        var contentType: String { self == .xml ? "text/xml" : "application/json" }
    }

    private static let maxJSONMembers = 256
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
    private static let whiteSpace = Array(" \t\r\n".utf8)
    private static let userTextStart = Array("<Content>".utf8)
    private static let userTextEnd = Array("</Content>".utf8)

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
        guard format(of: body) == .json else { return XMLReader.isWellFormed(document) }
        return JSON.Object(document, limit: maxJSONMembers) != nil
    }

    /// Those of these fields that the body has, with `_` for all but ASCII.
    ///
    /// Of malformed XML, it returns the fields before the error. Of malformed JSON, it returns none.
    static func fields(_ names: [String], in body: [UInt8]) -> [String: String] {
        let document = content(of: body).map(harmless)
        guard format(of: body) == .json else {
            return XMLReader.texts(ofChildren: names, in: withoutUserText(document)).mapValues(\.trimmed)
        }
        let members = JSON.fields(document, limit: maxJSONMembers) ?? []
        let wanted = members.filter { names.contains(where: $0.name.hasSameBytes) }
        return Dictionary(wanted.map { ($0.name, $0.value) }) { first, _ in first }
    }

    /// Empties `Content`, which WeChat does not escape, so that a user who types `]]>` cannot break or add elements.
    private static func withoutUserText(_ document: [UInt8]) -> [UInt8] {
        func isAt(_ index: Int, _ tag: [UInt8]) -> Bool {
            document[index] == tag[0] && document[index...].starts(with: tag)
        }
        guard let start = document.indices.first(where: { isAt($0, userTextStart) }),
            let end = (start..<document.count).last(where: { isAt($0, userTextEnd) })
        else { return document }
        return Array(document[..<start]) + userTextStart + document[end...]
    }

    /// The body without a byte order mark and leading white space.
    static func content(of body: [UInt8]) -> ArraySlice<UInt8> {
        let start = body.starts(with: byteOrderMark) ? byteOrderMark.count : 0
        return body[start...].drop(while: whiteSpace.contains)
    }

    /// A message has whatever a user has typed, and XML allows no control characters.
    ///
    /// The fields that we read are ASCII, so we lose nothing by replacing all else. Line ends become spaces, because expat
    /// calls back for each of them.
    private static func harmless(_ byte: UInt8) -> UInt8 {
        if byte.isVisible { return byte }
        return whiteSpace.contains(byte) ? UInt8(ascii: " ") : UInt8(ascii: "_")
    }
}
