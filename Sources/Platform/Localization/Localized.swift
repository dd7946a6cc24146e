/// A phrase in English and Chinese.
///
/// Both are required, so a missing translation is a compile error.
///
///     Localized(en: "node \(name) has been missing for \(time)", zh: "节点 \(name) 已失联 \(time)")
///
/// Any `Localizable` value can be interpolated, and appears in the language of the text around it.
package struct Localized: Localizable, Hashable, Codable, Sendable {
    private let english: String
    private let chinese: String

    package init(en: Template, zh: Template) {
        english = en.text(in: .english)
        chinese = zh.text(in: .chinese)
    }

    /// Creates text that is the same in both languages, without truncating or sanitizing it.
    package init(verbatim text: String) {
        english = text
        chinese = text
    }

    package func text(in language: Language) -> String {
        switch language {
        case .english: english
        case .chinese: chinese
        }
    }
}

extension Localized {
    /// A string literal whose interpolated values are formatted once the language is known.
    package struct Template: ExpressibleByStringInterpolation, StringInterpolationProtocol {
        package typealias StringInterpolation = Template

        private var parts: [any Localizable] = []

        package init(literalCapacity: Int, interpolationCount: Int) {
            parts.reserveCapacity(2 * interpolationCount + 1)
        }

        package init(stringLiteral text: String) {
            appendLiteral(text)
        }

        package init(stringInterpolation: Template) {
            self = stringInterpolation
        }

        package mutating func appendLiteral(_ text: String) {
            parts.append(Localized(verbatim: text))
        }

        /// `\(value)` localizes a value, truncating a string to 300 bytes and removing its control characters.
        package mutating func appendInterpolation(_ value: some Localizable) {
            parts.append(value)
        }

        /// `\(optional: cause, prefix: ": ")` adds nothing for nil, not even the prefix and the suffix.
        package mutating func appendInterpolation(
            optional value: (some Localizable)?,
            prefix: String = "",
            suffix: String = ""
        ) {
            guard let value else { return }
            appendLiteral(prefix)
            parts.append(value)
            appendLiteral(suffix)
        }

        /// `\(list: names)` joins the values with the language's comma, and truncates the result like any string.
        package mutating func appendInterpolation(list values: [some Localizable]) {
            let english = values.map { $0.text(in: .english) }.joined(separator: ", ")
            let chinese = values.map { $0.text(in: .chinese) }.joined(separator: "、")
            parts.append(Localized(en: "\(english)", zh: "\(chinese)"))
        }

        /// `\(verbatim: text)` inserts a string unchanged, including line breaks.
        ///
        /// Never use it for untrusted text.
        package mutating func appendInterpolation(verbatim text: String) {
            appendLiteral(text)
        }

        fileprivate func text(in language: Language) -> String {
            parts.map { $0.text(in: language) }.joined()
        }
    }
}
