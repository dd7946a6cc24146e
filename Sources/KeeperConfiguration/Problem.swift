import Basics
package import KeeperMessages

/// The same phrase in both languages.
typealias Words = (english: String, chinese: String)

/// A mistake or a warning; it never contains a secret, or the value that replaced a `${NAME}`.
package struct Problem: Error, Sendable, Hashable, CustomStringConvertible {
    /// The file or the variable.
    package let source: String
    package let line: Int?
    /// Such as `apps[1].secret`; empty for the file as a whole.
    package let keyPath: String
    private let english: String
    private let chinese: String

    init(source: String, line: Int? = nil, keyPath: String = "", _ words: Words) {
        (self.source, self.line, self.keyPath) = (source, line, keyPath)
        (english, chinese) = words
    }

    init(source: String, line: Int? = nil, keyPath: String = "", found: Words, allowed: Words) {
        let words = ("found \(found.english); allowed: \(allowed.english)", "\(found.chinese)；应为：\(allowed.chinese)")
        self.init(source: source, line: line, keyPath: keyPath, words)
    }

    /// One line, such as `prod.yaml:14: apps[1].api: found "new"; allowed: stable, classic`.
    package func text(in language: Language) -> String {
        "\(place): \(language == .english ? english : chinese)"
    }

    /// Where it is, in any language: `prod.yaml:14: apps[1].api`.
    package var place: String {
        let position = line.map { "\(source):\($0)" } ?? source
        return keyPath.isEmpty ? position : "\(position): \(keyPath)"
    }

    package var description: String { text(in: .english) }
}

/// Every mistake of a configuration, in the order of the file.
package struct ConfigurationError: Error, CustomStringConvertible {
    package let problems: [Problem]

    /// One line for each mistake.
    package func text(in language: Language) -> String {
        problems.map { $0.text(in: language) }.joined(separator: "\n")
    }

    package var description: String { text(in: .english) }
}

extension Problem {
    /// Quotes text that is too short to be a secret or is an appid, and counts any other.
    static func quoting(_ text: String) -> Words {
        let count = text.unicodeScalars.count
        guard count < Value.shortestSecret || count == 18 && text.hasPrefix("wx") && text.isName(punctuation: "") else {
            return ("\(count) characters (not shown)", "***（\(count) 个字符）")
        }
        let quoted = "\"\(text.printable(limit: 200))\""
        return (quoted, quoted)
    }

    /// Lists `words`, and suggests the one closest to `text`.
    static func offering(_ words: [String], for text: String) -> Words {
        let list = words.joined(separator: ", ")
        guard let closest = Suggestion.closest(to: text, among: words) else { return (list, list) }
        return ("\(list); did you mean \(closest)?", "\(list)；是不是想写 \(closest)？")
    }

    /// Finds the characters that Chinese input methods and chat programs put in place of YAML's punctuation.
    static func lookalikes(in bytes: [UInt8], file: String) -> [Problem] {
        let lines = bytes.dropFirst(bytes.starts(with: "\u{FEFF}".utf8) ? 3 : 0)
            .split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return lines.enumerated().compactMap { index, line in
            // Comments and the names of apps are free text.
            let code = line.prefix { $0 != UInt8(ascii: "#") }
            let checked = code[..<(code.firstRange(of: "name: ".utf8)?.lowerBound ?? code.endIndex)]
            return String(validating: checked, as: UTF8.self)?.unicodeScalars.lazy.compactMap(lookalike).first.map {
                Problem(source: file, line: index + 1, found: $0.found, allowed: $0.allowed)
            }
        }
    }

    private static let halfWidth = Dictionary(
        uniqueKeysWithValues: zip("：，、。．［］【】｛｝“”‘’－—／＃＠＄".unicodeScalars, ":,,..[][]{}\"\"''--/#@$")
    )

    private static func lookalike(_ scalar: Unicode.Scalar) -> (found: Words, allowed: Words)? {
        guard !scalar.isASCII else { return nil }
        if let plain = halfWidth[scalar] {
            let hint: Words = plain == ":" ? (", and a space if it follows a key", "，键名后的冒号还要跟一个空格") : ("", "")
            return (
                ("the full-width `\(scalar)`", "用了全角的 `\(scalar)`"),
                ("the ASCII `\(plain)`" + hint.0, "半角的 `\(plain)`" + hint.1)
            )
        }
        guard scalar.properties.isWhitespace || scalar.properties.generalCategory == .format else { return nil }
        let code = (scalar.value < 0x100 ? "U+00" : "U+") + String(scalar.value, radix: 16, uppercase: true)
        return (
            ("the full-width space or invisible character \(code)", "含有全角空格或不可见字符 \(code)"),
            ("a plain space, or nothing", "半角空格，或者删掉")
        )
    }
}
