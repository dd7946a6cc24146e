import FoundationEssentials

/// JSON as bytes; no input can crash the process.
package enum JSON {
    /// Decodes UTF-8; with `snakeCase`, `expires_in` is read into `expiresIn`.
    /// - Throws: a `DecodingError`, which may quote the input.
    package static func decode<Value: Decodable>(
        _ type: Value.Type = Value.self, from bytes: some Collection<UInt8>, snakeCase: Bool = false
    ) throws -> Value {
        // Foundation 6.3 traps on a mistake just past the last byte, so add a space; that only works for UTF-8.
        guard !bytes.contains(0) else {
            throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "not UTF-8"))
        }
        let decoder = JSONDecoder()
        if snakeCase { decoder.keyDecodingStrategy = .convertFromSnakeCase }
        return try decoder.decode(type, from: Data(bytes) + [UInt8(ascii: " ")])
    }

    /// Encodes with sorted keys; `null` if the value cannot be encoded, such as an infinite number.
    package static func encode(_ value: some Encodable, snakeCase: Bool = false) -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        if snakeCase { encoder.keyEncodingStrategy = .convertToSnakeCase }
        return Array((try? encoder.encode(value)) ?? Data("null".utf8))
    }

    /// The text as a JSON string, with its quotation marks.
    package static func quoted(_ text: String) -> String {
        text.utf8.allSatisfy(\.isUnreserved) ? "\"\(text)\"" : String(utf8: encode(text))
    }

    /// The first `limit` members of an object, in linear time; `decode` is quadratic in a key of combining marks.
    ///
    /// Strings are unescaped, nulls are left out, and other values come as they are written, unchecked.
    /// Returns nil if the bytes are not an object.
    package static func fields(_ bytes: some Sequence<UInt8>, limit: Int = 32) -> [(name: String, value: String)]? {
        var scanner = Scanner(bytes: Array(bytes))
        var fields: [(name: String, value: String)] = []
        guard scanner.skip("{") else { return nil }
        for count in 0..<limit {
            if scanner.skip("}") { return scanner.isAtEnd ? fields : nil }
            guard count == 0 || scanner.skip(","), let name = string(scanner.value()), scanner.skip(":") else {
                return nil
            }
            let raw = scanner.value()
            guard !raw.isEmpty, let value = raw.first == UInt8(ascii: "\"") ? string(raw) : String(utf8: raw) else {
                return nil
            }
            if !raw.elementsEqual("null".utf8) { fields.append((name, value)) }
        }
        return fields
    }

    private static func string(_ raw: ArraySlice<UInt8>) -> String? {
        guard raw.count >= 2, raw.first == UInt8(ascii: "\""), raw.last == raw.first else { return nil }
        return raw.contains(UInt8(ascii: "\\"))
            ? try? decode(String.self, from: raw) : String(utf8: raw.dropFirst().dropLast())
    }

    private struct Scanner {
        let bytes: [UInt8]
        var index = 0
        var isAtEnd: Bool { index >= bytes.count }

        /// Skips `mark` and the white space around it.
        mutating func skip(_ mark: Unicode.Scalar) -> Bool {
            while !isAtEnd, bytes[index] <= 0x20 { index += 1 }
            guard !isAtEnd, bytes[index] == UInt8(ascii: mark) else { return false }
            repeat { index += 1 } while !isAtEnd && bytes[index] <= 0x20
            return true
        }

        /// The bytes of the next value; empty if it does not end.
        mutating func value() -> ArraySlice<UInt8> {
            let start = index
            var (depth, isInString) = (0, false)
            while !isAtEnd {
                switch (Unicode.Scalar(bytes[index]), isInString) {
                case ("\"", _): isInString.toggle()
                case ("\\", true): index += 1
                case (_, true): break
                case ("{", _), ("[", _): depth += 1
                case ("}", _) where depth > 0, ("]", _) where depth > 0: depth -= 1
                case ("}", _), (",", _), (":", _), (..." ", _): if depth == 0 { return bytes[start..<index] }
                default: break
                }
                index += 1
            }
            return []
        }
    }
}
