/// A phrase in both languages; it cannot be made with only one, so a missing translation does not compile.
///
///     Localized(en: "node \(name) has been missing for \(time)", zh: "节点 \(name) 已失联 \(time)")
///
/// Whatever is `Localizable` can be interpolated, and appears in the language of the text around it.
package struct Localized: Localizable, Hashable, Codable, Sendable {
    private let english: String
    private let chinese: String

    package init(en: Template, zh: Template) {
        english = en.text(in: .english)
        chinese = zh.text(in: .chinese)
    }

    /// Text that is the same in both languages; it is neither cut nor cleaned.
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
    /// A string literal whose interpolated values are put into words once the language is known.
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

        /// `\(value)` words a value; a string is cut after 300 bytes and loses its control characters.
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

        /// `\(verbatim: text)` keeps a string whole, with its line breaks; never use it for text from outside.
        package mutating func appendInterpolation(verbatim text: String) {
            appendLiteral(text)
        }

        fileprivate func text(in language: Language) -> String {
            parts.map { $0.text(in: language) }.joined()
        }
    }
}
