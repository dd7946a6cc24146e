/// Scans the members of a JSON object.
///
/// It finds where each value ends, but does not validate its contents.
struct JSONScanner {
    private let bytes: [UInt8]
    private var index = 0

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    var isAtEnd: Bool { index >= bytes.count }

    /// Skips a punctuation mark and the white space around it, or returns false if something else comes next.
    mutating func skip(_ mark: Unicode.Scalar) -> Bool {
        skipWhiteSpace()
        guard !isAtEnd, bytes[index] == UInt8(ascii: mark) else { return false }
        index += 1
        skipWhiteSpace()
        return true
    }

    /// Reads `"name": value`, or returns nil if something else comes next.
    ///
    /// A string that cannot be decoded, such as half of an emoji, stays as it was written, quotes included. It must not
    /// hide the other members.
    mutating func readMember() -> JSON.Object.Member? {
        guard let rawName = readRawValue(), rawName.first == UInt8(ascii: "\"") else { return nil }
        guard skip(":") else { return nil }
        guard let rawValue = readRawValue() else { return nil }

        let name = Self.unquoted(rawName) ?? String(utf8: rawName)
        let text = Self.unquoted(rawValue)
        return JSON.Object.Member(name: name, value: text ?? String(utf8: rawValue), isString: text != nil)
    }

    /// Reads up to the next delimiter outside strings and brackets.
    ///
    /// Returns nil if there is no delimiter, or nothing before it.
    private mutating func readRawValue() -> ArraySlice<UInt8>? {
        let start = index
        var depth = 0

        while !isAtEnd {
            let byte = bytes[index]
            if depth == 0, Self.isDelimiter(byte) {
                return index > start ? bytes[start..<index] : nil
            }

            switch byte {
            case UInt8(ascii: "\""): advanceToClosingQuote()
            case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
            case UInt8(ascii: "}"), UInt8(ascii: "]"): depth = max(depth - 1, 0)
            default: break
            }
            index += 1
        }
        return nil
    }

    private mutating func advanceToClosingQuote() {
        index += 1
        while !isAtEnd, bytes[index] != UInt8(ascii: "\"") {
            let isEscape = bytes[index] == UInt8(ascii: "\\")
            index += isEscape ? 2 : 1
        }
    }

    private mutating func skipWhiteSpace() {
        while !isAtEnd, bytes[index].isSpaceOrControl {
            index += 1
        }
    }

    private static func isDelimiter(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: ","), UInt8(ascii: ":"), UInt8(ascii: "}"): true
        default: byte.isSpaceOrControl
        }
    }

    /// Returns the text of a JSON string, or nil if the bytes are not one.
    ///
    /// Escapes are left to Foundation.
    private static func unquoted(_ raw: ArraySlice<UInt8>) -> String? {
        let quote = UInt8(ascii: "\"")
        guard raw.count >= 2, raw.first == quote, raw.last == quote else { return nil }

        if raw.contains(UInt8(ascii: "\\")) {
            return try? JSON.decode(String.self, from: raw)
        }
        let content = raw.dropFirst().dropLast()
        return content.contains(quote) ? nil : String(utf8: content)
    }
}
