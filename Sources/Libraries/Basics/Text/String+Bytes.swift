// Use these for untrusted text. Swift's own operations work on characters, so they take seconds on a few thousand
// combining marks, and treat some strings with different bytes as equal. These work on bytes, in linear time.
//
// They are inlinable because a generic function that is not specialised for its caller is many times slower.

extension String {
    /// Decodes UTF-8, replacing invalid bytes with U+FFFD.
    @inlinable package init(utf8 bytes: some Collection<UInt8>) {
        self.init(decoding: bytes, as: UTF8.self)
    }

    /// Whether the string is pure ASCII, and therefore safe to compare and hash.
    package var isASCII: Bool { utf8Span.isKnownASCII || utf8.allSatisfy { $0 < 0x80 } }

    /// Like `utf8.allSatisfy`, but several times faster.
    @inlinable package func allBytesSatisfy(_ predicate: (UInt8) -> Bool) -> Bool {
        let bytes = utf8.span
        for index in bytes.indices where !predicate(bytes[index]) {
            return false
        }
        return true
    }
}

extension StringProtocol {
    /// Whether both strings consist of the same bytes.
    ///
    /// In contrast, `==` treats the Kelvin sign as equal to K.
    @inlinable package func hasSameBytes(as other: some StringProtocol) -> Bool {
        utf8.count == other.utf8.count && utf8.elementsEqual(other.utf8)
    }

    /// Whether both strings consist of the same bytes, ignoring the case of ASCII letters.
    @inlinable package func equalsIgnoringCase(_ other: some StringProtocol) -> Bool {
        guard utf8.count == other.utf8.count else { return false }
        return utf8.elementsEqual(other.utf8) { $0.asciiLowercased == $1.asciiLowercased }
    }

    /// The text without ASCII spaces and control characters at either end.
    @inlinable package var trimmed: String {
        let text = String(self)
        let bytes = text.utf8
        guard bytes.first?.isSpaceOrControl == true || bytes.last?.isSpaceOrControl == true else { return text }
        guard let first = bytes.firstIndex(where: { !$0.isSpaceOrControl }),
            let last = bytes.lastIndex(where: { !$0.isSpaceOrControl })
        else { return "" }
        return String(utf8: bytes[first...last])
    }
}
