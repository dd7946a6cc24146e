// Other modules call these once per byte, so they are inlinable.

extension UInt8 {
    /// Whether the byte is an ASCII digit.
    @inlinable package var isDigit: Bool { self >= UInt8(ascii: "0") && self <= UInt8(ascii: "9") }

    /// Whether the byte is an ASCII letter or digit.
    @inlinable package var isAlphanumeric: Bool {
        let isLetter = asciiLowercased >= UInt8(ascii: "a") && asciiLowercased <= UInt8(ascii: "z")
        return isLetter || isDigit
    }

    /// Whether the byte is ASCII, and neither a space nor a control character.
    @inlinable package var isVisible: Bool { self >= UInt8(ascii: "!") && self <= UInt8(ascii: "~") }

    /// Whether the byte is a space or one of the ASCII control characters below it, such as a tab or a newline.
    @inlinable package var isSpaceOrControl: Bool { self <= UInt8(ascii: " ") }

    /// Whether the byte can appear anywhere in a URL without percent-encoding (RFC 3986, 2.3).
    @inlinable package var isUnreserved: Bool {
        switch self {
        case UInt8(ascii: "-"), UInt8(ascii: "."), UInt8(ascii: "_"), UInt8(ascii: "~"): true
        default: isAlphanumeric
        }
    }

    /// The byte converted to lower case if it is an ASCII letter, and unchanged otherwise.
    @inlinable package var asciiLowercased: UInt8 {
        let isUppercase = self >= UInt8(ascii: "A") && self <= UInt8(ascii: "Z")
        return isUppercase ? self - UInt8(ascii: "A") + UInt8(ascii: "a") : self
    }

    /// Parses two hexadecimal digits, ignoring case.
    init?(hexDigits high: UInt8, _ low: UInt8) {
        guard let highValue = high.hexDigitValue, let lowValue = low.hexDigitValue else { return nil }
        self = highValue << 4 | lowValue
    }

    private var hexDigitValue: UInt8? {
        if isDigit {
            return self - UInt8(ascii: "0")
        }
        let letter = asciiLowercased
        guard letter >= UInt8(ascii: "a"), letter <= UInt8(ascii: "f") else { return nil }
        return letter - UInt8(ascii: "a") + 10
    }
}
