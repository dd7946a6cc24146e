// Everything here reads bytes, in linear time. Swift's characters are slow on hostile input, and compare equal when
// their bytes differ.

import FoundationEssentials

extension UInt8 {
    /// Whether it is an ASCII digit.
    package var isDigit: Bool { self >= 0x30 && self <= 0x39 }
    /// Whether it is an ASCII letter or digit.
    package var isAlphanumeric: Bool { isDigit || (self | 0x20 >= 0x61 && self | 0x20 <= 0x7A) }
    /// Whether it is ASCII, and neither a space nor a control character.
    package var isVisible: Bool { self > 0x20 && self < 0x7F }
    /// Whether a URL can hold it anywhere without encoding (RFC 3986, 2.3).
    package var isUnreserved: Bool { isAlphanumeric || "-._~".utf8.contains(self) }

    var hexValue: UInt8? {
        if isDigit { return self - 0x30 }
        return self | 0x20 >= 0x61 && self | 0x20 <= 0x66 ? (self | 0x20) - 0x57 : nil
    }
}

extension Sequence<UInt8> {
    /// Lower-case hexadecimal.
    package var hex: String {
        let digits = Array("0123456789abcdef".utf8)
        return String(utf8: flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] })
    }

    /// Base64 with `-` and `_` and without padding (RFC 4648, 5).
    package var base64URL: String {
        String(Data(self).base64EncodedString().prefix { $0 != "=" }.map { $0 == "+" ? "-" : $0 == "/" ? "_" : $0 })
    }
}

extension [UInt8] {
    /// Reads pairs of hexadecimal digits in either case; nil for anything else.
    package init?(hex: some StringProtocol) {
        self = []
        var digits = hex.utf8.makeIterator()
        while let first = digits.next() {
            guard let high = first.hexValue, let low = digits.next()?.hexValue else { return nil }
            append(high << 4 | low)
        }
    }
}

extension String {
    /// Reads UTF-8, replacing invalid bytes with U+FFFD.
    package init(utf8 bytes: some Collection<UInt8>) { self.init(decoding: bytes, as: UTF8.self) }

    /// The text with its `%XX` escapes resolved; a `+` stays.
    package var percentDecoded: String { String(percentEncoded: ArraySlice(utf8), plusIsSpace: false) }

    init(percentEncoded bytes: ArraySlice<UInt8>, plusIsSpace: Bool) {
        var (result, index) = ([UInt8](), bytes.startIndex)
        while index < bytes.endIndex {
            var byte = bytes[index]
            if byte == UInt8(ascii: "%"), index + 2 < bytes.endIndex,
                let high = bytes[index + 1].hexValue, let low = bytes[index + 2].hexValue
            {
                (byte, index) = (high << 4 | low, index + 2)
            } else if plusIsSpace, byte == UInt8(ascii: "+") {
                byte = UInt8(ascii: " ")
            }
            result.append(byte)
            index += 1
        }
        self.init(utf8: result)
    }
}

extension StringProtocol {
    /// Equality of bytes; `==` also takes the Kelvin sign for a K.
    package func hasSameBytes(as other: some StringProtocol) -> Bool { utf8.elementsEqual(other.utf8) }

    /// The text without ASCII spaces and control characters at either end.
    package var trimmed: String {
        var bytes = Array(utf8).drop { $0 <= 0x20 }
        while let last = bytes.last, last <= 0x20 { bytes.removeLast() }
        return String(utf8: bytes)
    }

    /// Encodes every byte that is neither unreserved nor in `kept`.
    package func percentEncoded(keeping kept: String = "") -> String {
        String(
            utf8: utf8.flatMap {
                $0.isUnreserved || kept.utf8.contains($0) ? [$0] : Array("%\([$0].hex.uppercased())".utf8)
            }
        )
    }

    /// Undoes percent-encoding; a `+` and a malformed escape stay as they are.
    package var percentDecoded: String { String(percentEncoded: ArraySlice(utf8), plusIsSpace: false) }

    /// Somebody else's text, fit to quote: cut after `limit` bytes, with `?` for all but printable ASCII.
    package func printable(limit: Int = 80) -> String {
        let bytes = utf8.prefix(limit).map { $0.isVisible || $0 == 0x20 ? $0 : UInt8(ascii: "?") }
        return String(utf8: bytes) + (utf8.count > limit ? "..." : "")
    }

    /// Replaces each secret with `<redacted>`, and any six bytes in a row of one, since a message may quote just a part.
    package func redacting(_ secrets: [String]) -> String {
        let text = Array(utf8)
        var hidden = Set<Int>()
        for secret in secrets.map({ Array($0.utf8) }) where !secret.isEmpty {
            let size = Swift.min(6, secret.count)
            let runs = Set(secret.indices.dropLast(size - 1).map { secret[$0..<$0 + size] })
            for start in text.indices.dropLast(size - 1) where runs.contains(text[start..<start + size]) {
                hidden.formUnion(start..<start + size)
            }
        }
        let mark = Array("<redacted>".utf8)
        return String(
            utf8: text.indices.flatMap { !hidden.contains($0) ? [text[$0]] : hidden.contains($0 - 1) ? [] : mark }
        )
    }
}

/// Query strings and `application/x-www-form-urlencoded` bodies.
package enum Form {
    /// The first `limit` fields, decoded, in order and with duplicates.
    package static func fields(
        _ bytes: some Sequence<UInt8>,
        limit: Int = 64,
        plusIsSpace: Bool = true
    ) -> [(name: String, value: String)] {
        Array(bytes).split(separator: UInt8(ascii: "&"), maxSplits: limit).prefix(limit).map { field in
            let name = field.prefix { $0 != UInt8(ascii: "=") }
            let value = field.dropFirst(name.count + 1)
            return (
                String(percentEncoded: name, plusIsSpace: true), String(percentEncoded: value, plusIsSpace: plusIsSpace)
            )
        }
    }

    /// `a=1&b=2`, percent-encoded.
    package static func encode(_ fields: [(name: String, value: String)]) -> String {
        fields.map { "\($0.name.percentEncoded())=\($0.value.percentEncoded())" }.joined(separator: "&")
    }
}

/// Guesses which word was meant.
package enum Suggestion {
    /// The known word within two edits of `word` (fewer for short words), ignoring case and `_` versus `-`.
    package static func closest(to word: String, among known: some Sequence<String>) -> String? {
        guard word.utf8.count <= 40 else { return nil }
        func fold(_ text: String) -> [UInt8] {
            text.lowercased().utf8.map { $0 == UInt8(ascii: "_") ? UInt8(ascii: "-") : $0 }
        }
        let scores = known.map { (edits: edits(from: fold(word), to: fold($0)), word: $0) }
        guard let best = scores.min(by: <) else { return nil }
        return best.edits <= min(2, max(best.word.count, word.count) / 2) ? best.word : nil
    }

    /// Counts insertions, deletions, substitutions and swaps of neighbours.
    private static func edits(from: [UInt8], to: [UInt8]) -> Int {
        var (beforeLast, last) = ([Int](), Array(0...to.count))
        for i in from.indices {
            var row = [i + 1]
            for j in to.indices {
                let substitution = last[j] + (from[i] == to[j] ? 0 : 1)
                var least = min(substitution, min(last[j + 1], row[j]) + 1)
                if i > 0, j > 0, from[i] == to[j - 1], from[i - 1] == to[j] {
                    least = min(least, beforeLast[j - 1] + 1)
                }
                row.append(least)
            }
            (beforeLast, last) = (last, row)
        }
        return last[to.count]
    }
}

extension String {
    /// Puts spaces for control and direction characters, which could forge a line in a log, a terminal or a chat.
    package func withoutControls(except kept: Unicode.Scalar? = nil) -> String {
        let scalars = unicodeScalars.map { scalar -> Unicode.Scalar in
            switch scalar.value {
            case 0...0x1F, 0x7F...0x9F, 0x2028...0x202E, 0x2066...0x2069: scalar == kept ? scalar : " "
            default: scalar
            }
        }
        return String(UnicodeScalarView(scalars))
    }
}
