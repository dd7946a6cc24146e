import Basics

/// Finds the `Encrypt` value in the body of a push, in a single pass and without parsing.
///
/// We avoid parsing for two reasons. First, the body is unauthenticated until the ciphertext's signature has been
/// verified. Second, in compatible mode the body also contains the user's text, which WeChat does not escape, so it may
/// not be well-formed.
///
/// A user can type `<Encrypt>` too. But the real ciphertext encodes the whole message, including the user's text, so it
/// is always the longest match. The signature then confirms the choice.
struct CiphertextScanner {
    /// The field name, minus its first letter because WeCom's smart robots write that in lowercase.
    private static let nameEnd = Array("ncrypt".utf8)
    private static let cdataStart = Array("<![CDATA[".utf8)
    private static let backslash = UInt8(ascii: "\\")
    /// Enough for any indentation.
    private static let maxWhiteSpace = 64
    /// A lookup table of the bytes that are valid in Base64 or in JSON escapes such as `\/`.
    private static let isCiphertextByte = (UInt8.min...UInt8.max).map { $0.isAlphanumeric || "+/=\\".utf8.contains($0) }

    private let bytes: [UInt8]
    private var index = 0

    /// Returns the ciphertext, or nil if `Encrypt` is missing or empty, or if the body declares a DOCTYPE.
    static func ciphertext(in body: [UInt8]) -> String? {
        var scanner = CiphertextScanner(bytes: body)
        guard !scanner.hasDoctype else { return nil }

        var longest = 0..<0
        while let value = scanner.nextValue() {
            if value.count > longest.count {
                longest = value
            }
        }
        guard !longest.isEmpty else { return nil }

        let text = String(utf8: body[longest])
        guard body[longest].contains(backslash) else { return text }
        return try? JSON.decode(String.self, from: Array("\"\(text)\"".utf8))
    }

    /// Whether the first or second tag is a DOCTYPE.
    ///
    /// A DOCTYPE is harmless here, but WeChat never sends one.
    private var hasDoctype: Bool {
        let start = bytes.prefix(256)
        guard start.first(where: \.isVisible) == UInt8(ascii: "<") else { return false }
        let tags = start.split(separator: UInt8(ascii: "<"), maxSplits: 2, omittingEmptySubsequences: false)
        return tags.contains { $0.starts(with: "!DOCTYPE".utf8) }
    }

    /// Returns the position of the Base64 text after the next `<Encrypt>` or `"Encrypt":`.
    private mutating func nextValue() -> Range<Int>? {
        while skipPastName() {
            guard skipToXMLText() || skipToJSONText() else { continue }
            let start = index
            let isCiphertextByte = Self.isCiphertextByte
            while index < bytes.count, isCiphertextByte[Int(bytes[index])] {
                index += 1
            }
            return start..<index
        }
        return nil
    }

    private mutating func skipPastName() -> Bool {
        let firstByte = Self.nameEnd[0]
        while index < bytes.count {
            if bytes[index] == firstByte, skip(Self.nameEnd) { return true }
            index += 1
        }
        return false
    }

    private mutating func skipToXMLText() -> Bool {
        guard skipPunctuation(">") else { return false }
        if skip(Self.cdataStart) {
            skipWhiteSpace()
        }
        return true
    }

    private mutating func skipToJSONText() -> Bool {
        skipPunctuation("\"") && skipPunctuation(":") && skipPunctuation("\"")
    }

    /// Skips the mark and any whitespace after it, or returns false if the next byte is not the mark.
    private mutating func skipPunctuation(_ mark: Unicode.Scalar) -> Bool {
        guard index < bytes.count, bytes[index] == UInt8(ascii: mark) else { return false }
        index += 1
        skipWhiteSpace()
        return true
    }

    private mutating func skip(_ expected: [UInt8]) -> Bool {
        var matchedCount = 0
        while matchedCount < expected.count {
            let position = index + matchedCount
            guard position < bytes.count, bytes[position] == expected[matchedCount] else { return false }
            matchedCount += 1
        }
        index += matchedCount
        return true
    }

    private mutating func skipWhiteSpace() {
        let end = min(index + Self.maxWhiteSpace, bytes.count)
        while index < end, bytes[index].isSpaceOrControl {
            index += 1
        }
    }
}
