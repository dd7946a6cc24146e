import FoundationEssentials

/// JSON as bytes; no input can crash the process.
package enum JSON {
    /// Decodes UTF-8; with `snakeCase`, `expires_in` is read into `expiresIn`.
    ///
    /// For what others send, prefer `Object`, which is faster and reads only what is asked for.
    /// - Throws: a `DecodingError`, which may quote the input; also for a key of more than 256 bytes.
    package static func decode<Value: Decodable>(
        _ type: Value.Type = Value.self,
        from bytes: some Collection<UInt8>,
        snakeCase: Bool = false
    ) throws -> Value {
        // Foundation 6.3 traps on a mistake just past the last byte, so add a space; that only works for UTF-8.
        guard !bytes.contains(0) else {
            throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "not UTF-8"))
        }
        // Foundation hashes keys as characters, in a time that is quadratic in a run of combining marks.
        guard longestKey(in: bytes) <= 256 else {
            throw DecodingError.dataCorrupted(.init(codingPath: [], debugDescription: "a key is too long"))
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

    /// The first `limit` members of an object, in linear time.
    ///
    /// Strings are unescaped, nulls are left out, and other values come as they are written, unchecked.
    /// Returns nil if the bytes are not an object.
    package static func fields(_ bytes: some Sequence<UInt8>, limit: Int = 32) -> [(name: String, value: String)]? {
        Object(bytes, limit: limit)?.members.map { ($0.name, $0.value) }
    }

    /// The top level of an object from outside: read in linear time, and looked up by the bytes of a name.
    package struct Object {
        fileprivate struct Member {
            let name: String
            let value: String
            let isString: Bool
        }

        fileprivate var members: [Member] = []

        /// Reads the first `limit` members; nil if the bytes are not an object.
        package init?(_ bytes: some Sequence<UInt8>, limit: Int = 32) {
            var scanner = Scanner(bytes: Array(bytes))
            guard scanner.skip("{") else { return nil }
            for count in 0..<limit {
                if scanner.skip("}") {
                    guard scanner.isAtEnd else { return nil }
                    return
                }
                guard count == 0 || scanner.skip(","), let name = JSON.string(scanner.value()), scanner.skip(":") else {
                    return nil
                }
                let raw = scanner.value()
                let isString = raw.first == UInt8(ascii: "\"")
                guard !raw.isEmpty, let value = isString ? JSON.string(raw) : String(utf8: raw) else { return nil }
                if raw.elementsEqual("null".utf8) { continue }
                members.append(Member(name: name, value: value, isString: isString))
            }
        }

        /// Whether it has this member, with any value but null.
        package func has(_ name: String) -> Bool { member(name) != nil }

        /// The member if it is a string; it is still somebody else's text, so bound it and compare its bytes.
        package func string(_ name: String) -> String? {
            guard let member = member(name), member.isString else { return nil }
            return member.value
        }

        /// The member if it is a whole number of at most 32 bits, with or without quotation marks.
        package func integer(_ name: String) -> Int? { member(name).flatMap { Int32($0.value) }.map { Int($0) } }

        private func member(_ name: String) -> Member? { members.first { $0.name.hasSameBytes(as: name) } }
    }

    /// The length in bytes of the longest string that a colon follows, at any depth.
    private static func longestKey(in bytes: some Sequence<UInt8>) -> Int {
        var longest = 0
        var lastString = 0
        var iterator = bytes.makeIterator()
        while let byte = iterator.next() {
            if byte == UInt8(ascii: ":") { longest = max(longest, lastString) }
            guard byte == UInt8(ascii: "\"") else { continue }
            lastString = 0
            while let inner = iterator.next(), inner != UInt8(ascii: "\"") {
                if inner == UInt8(ascii: "\\") { _ = iterator.next() }
                lastString += 1
            }
        }
        return longest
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
