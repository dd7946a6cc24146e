import FoundationEssentials

private let lowercaseHexDigits = Array("0123456789abcdef".utf8)

extension Sequence<UInt8> {
    /// The bytes in lower-case hexadecimal.
    package var hex: String {
        let bytes = Array(self)
        var text: [UInt8] = []
        text.reserveCapacity(2 * bytes.count)
        for byte in bytes {
            text.append(lowercaseHexDigits[Int(byte >> 4)])
            text.append(lowercaseHexDigits[Int(byte & 0x0F)])
        }
        return String(utf8: text)
    }

    /// The bytes encoded as unpadded Base64URL (RFC 4648, section 5).
    package var base64URL: String {
        Data(self).base64EncodedString(options: [.base64URLAlphabet, .omitPaddingCharacter])
    }
}

extension [UInt8] {
    /// Parses pairs of hexadecimal digits in either case, or returns nil if the text contains anything else.
    package init?(hex: some StringProtocol) {
        let digits = [UInt8](hex.utf8)
        guard digits.count.isMultiple(of: 2) else { return nil }

        self.init()
        reserveCapacity(digits.count / 2)
        for index in stride(from: 0, to: digits.count, by: 2) {
            guard let byte = UInt8(hexDigits: digits[index], digits[index + 1]) else { return nil }
            append(byte)
        }
    }
}
