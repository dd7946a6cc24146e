private let uppercaseHexDigits = Array("0123456789ABCDEF".utf8)

extension StringProtocol {
    /// Percent-encodes everything except unreserved characters and the characters in `kept`.
    package func percentEncoded(keeping kept: String = "") -> String {
        func isKept(_ byte: UInt8) -> Bool { byte.isUnreserved || kept.utf8.contains(byte) }

        let text = String(self)
        return text.allBytesSatisfy(isKept) ? text : String(percentEncoding: Array(text.utf8), keeping: isKept)
    }

    /// The text with its `%XX` escapes decoded.
    ///
    /// Plus signs and malformed escapes are left unchanged.
    package var percentDecoded: String {
        String(percentEncoded: Array(utf8)[...], plusIsSpace: false)
    }
}

extension Sequence<UInt8> {
    /// The bytes as a string, with non-ASCII bytes percent-encoded.
    package var percentEncodingNonASCII: String {
        String(percentEncoding: Array(self)) { $0 < 0x80 }
    }
}

extension String {
    fileprivate init(percentEncoding bytes: [UInt8], keeping isKept: (UInt8) -> Bool) {
        var encoded: [UInt8] = []
        encoded.reserveCapacity(bytes.count)
        for byte in bytes {
            if isKept(byte) {
                encoded.append(byte)
            } else {
                encoded.append(UInt8(ascii: "%"))
                encoded.append(uppercaseHexDigits[Int(byte >> 4)])
                encoded.append(uppercaseHexDigits[Int(byte & 0x0F)])
            }
        }
        self.init(utf8: encoded)
    }

    init(percentEncoded bytes: ArraySlice<UInt8>, plusIsSpace: Bool) {
        let needsDecoding = bytes.contains { $0 == UInt8(ascii: "%") || $0 == UInt8(ascii: "+") }
        guard needsDecoding else {
            self.init(utf8: bytes)
            return
        }

        var decoded: [UInt8] = []
        decoded.reserveCapacity(bytes.count)
        var index = bytes.startIndex
        while index < bytes.endIndex {
            if let escaped = Self.escapedByte(at: index, in: bytes) {
                decoded.append(escaped)
                index += 3
            } else {
                let isSpace = plusIsSpace && bytes[index] == UInt8(ascii: "+")
                decoded.append(isSpace ? UInt8(ascii: " ") : bytes[index])
                index += 1
            }
        }
        self.init(utf8: decoded)
    }

    /// Decodes the `%XX` escape at this index, or returns nil if there is none.
    private static func escapedByte(at index: Int, in bytes: ArraySlice<UInt8>) -> UInt8? {
        guard bytes[index] == UInt8(ascii: "%"), index + 2 < bytes.endIndex else { return nil }
        return UInt8(hexDigits: bytes[index + 1], bytes[index + 2])
    }
}
