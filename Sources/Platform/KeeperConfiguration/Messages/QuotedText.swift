import Basics
package import Localization

/// Text from a configuration, in a form that is safe to quote in a message.
package enum QuotedText: Localizable {
    case shown(String)
    /// The text may be a secret, so only its length in characters is shown.
    case hidden(length: Int)

    package func text(in language: Language) -> String {
        switch self {
        case .shown(let text):
            "\"\(Self.legible(text))\""
        case .hidden(let length):
            Localized(en: "*** (\(length) characters, not shown)", zh: "***（\(length) 个字符）").text(in: language)
        }
    }

    /// Keeps Chinese characters, but replaces other non-ASCII ones, which may be invisible or look like ASCII.
    private static func legible(_ text: String) -> String {
        text.unicodeScalars.map { $0.properties.isUnifiedIdeograph ? String($0) : String($0).printable() }.joined()
    }
}
