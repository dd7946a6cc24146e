extension JSON {
    /// A number that cannot be decoded without losing digits, or is longer than `maxNumberLength`.
    package struct UnsupportedNumber: Error {
        /// The offset of its first byte in the input.
        package let offset: Int
    }

    /// The maximum length of a number, in bytes.
    ///
    /// Foundation 6.3 traps if an integer is written with more digits than its `Decimal` can parse, which takes more
    /// than a hundred. The longest number that `JSONEncoder` writes has 40 bytes.
    private static let maxNumberLength = 64

    /// Throws unless every number outside the strings is an `Int128`, or keeps all its digits as a `Double`.
    static func checkNumbers(in bytes: [UInt8]) throws {
        var index = 0
        var isInString = false

        while index < bytes.count {
            let byte = bytes[index]
            if byte == UInt8(ascii: "\"") {
                isInString.toggle()
                index += 1
            } else if isInString {
                let isEscape = byte == UInt8(ascii: "\\")
                index += isEscape ? 2 : 1
            } else if byte.isDigit || byte == UInt8(ascii: "-") {
                let number = bytes[index...].prefix(while: isPartOfNumber)
                try check(number)
                index = number.endIndex
            } else {
                index += 1
            }
        }
    }

    private static func check(_ number: ArraySlice<UInt8>) throws {
        guard number.count <= maxNumberLength else { throw UnsupportedNumber(offset: number.startIndex) }

        let text = String(utf8: number)
        if Int128(text) != nil { return }
        guard let value = Double(text) else {
            throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "a number is malformed"))
        }
        // Foundation reads any other number through a `Double`, so `1.0000000000000001` would be the integer 1.
        guard value.isFinite, significantDigits(of: value.description) == significantDigits(of: text) else {
            throw UnsupportedNumber(offset: number.startIndex)
        }
    }

    private static func isPartOfNumber(_ byte: UInt8) -> Bool {
        byte.isDigit || "+-.eE".utf8.contains(byte)
    }

    /// Returns the digits before the exponent, without leading and trailing zeros.
    private static func significantDigits(of number: String) -> ArraySlice<UInt8> {
        let zero = UInt8(ascii: "0")
        let mantissa = number.utf8.prefix { $0.asciiLowercased != UInt8(ascii: "e") }
        var digits = Array(mantissa).filter(\.isDigit).drop { $0 == zero }
        while digits.last == zero {
            digits.removeLast()
        }
        return digits
    }
}
