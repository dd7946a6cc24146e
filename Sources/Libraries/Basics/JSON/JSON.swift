import FoundationEssentials

/// Encodes and decodes UTF-8 JSON, guarding against input that could crash or stall the process.
package enum JSON {
    /// The maximum key length, in bytes.
    ///
    /// Foundation hashes keys as characters, which takes quadratic time on a run of combining marks.
    private static let maxKeyLength = 256

    /// Decodes a value.
    ///
    /// With `snakeCase`, `expires_in` is decoded into `expiresIn`. For untrusted input, prefer `JSON.Object`, which is
    /// faster and does not parse nested values.
    /// - Throws: A `DecodingError`, which may quote the input. A key of more than 256 bytes is an error too.
    ///   `UnsupportedNumber` if any number is too long or would lose digits, even one that `Value` ignores.
    package static func decode<Value: Decodable>(
        _ type: Value.Type = Value.self,
        from bytes: some Collection<UInt8>,
        snakeCase: Bool = false
    ) throws -> Value {
        let bytes = Array(bytes)
        // Foundation would treat input with zero bytes as UTF-16 or UTF-32, which defeats the checks below.
        guard !bytes.contains(0) else {
            throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "not UTF-8"))
        }
        guard lengthOfLongestKey(in: bytes) <= maxKeyLength else {
            throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "a key is too long"))
        }
        try checkNumbers(in: bytes)
        // Foundation 6.3 traps if it finds a syntax error just past the last byte, so append a space.
        let paddedData = Data(bytes) + [UInt8(ascii: " ")]

        let decoder = JSONDecoder()
        if snakeCase {
            decoder.keyDecodingStrategy = .convertFromSnakeCase
        }
        return try decoder.decode(type, from: paddedData)
    }

    /// Encodes a value with sorted keys.
    ///
    /// The result is `null` if the value cannot be encoded, such as an infinite number.
    package static func encode(_ value: some Encodable, snakeCase: Bool = false) -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        if snakeCase {
            encoder.keyEncodingStrategy = .convertToSnakeCase
        }
        guard let data = try? encoder.encode(value) else { return Array("null".utf8) }
        return Array(data)
    }

    /// Returns the text as a quoted JSON string.
    package static func quoted(_ text: String) -> String {
        // Fast path: most strings need no escaping, so skip the encoder.
        needsEscapes(text) ? String(utf8: encode(text)) : "\"" + text + "\""
    }

    /// Whether the text has a character that must be escaped in a JSON string (RFC 8259, 7).
    package static func needsEscapes(_ text: String) -> Bool {
        let bytes = text.utf8.span
        return bytes.indices.contains { index in
            let byte = bytes[index]
            return byte < UInt8(ascii: " ") || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\")
        }
    }

    /// Returns the first `limit` members of an object in linear time, or nil if the bytes are not an object.
    ///
    /// Strings are unescaped, nulls are omitted, and other values are returned verbatim without validation.
    /// A string that cannot be decoded makes the result nil, unless `skipsBrokenStrings` is set.
    package static func fields(
        _ bytes: some Sequence<UInt8>,
        limit: Int = 32,
        skipsBrokenStrings: Bool = false
    ) -> [(name: String, value: String)]? {
        guard let members = Object(bytes, limit: limit)?.members else { return nil }
        guard skipsBrokenStrings || !members.contains(where: \.isBrokenString) else { return nil }
        return members.filter { !$0.isBrokenString }.map { (name: $0.name, value: $0.value) }
    }

    /// Returns the length of the longest string that is followed by a colon, at any depth.
    ///
    /// An escape such as `\n` counts as one byte.
    private static func lengthOfLongestKey(in bytes: [UInt8]) -> Int {
        var longestKey = 0
        var latestString = 0
        var isInString = false
        var isEscaped = false

        for byte in bytes {
            if isEscaped {
                isEscaped = false
            } else if byte == UInt8(ascii: "\"") {
                isInString.toggle()
                if isInString {
                    latestString = 0
                }
            } else if isInString {
                latestString += 1
                isEscaped = byte == UInt8(ascii: "\\")
            } else if byte == UInt8(ascii: ":") {
                longestKey = max(longestKey, latestString)
            }
        }
        return longestKey
    }
}
