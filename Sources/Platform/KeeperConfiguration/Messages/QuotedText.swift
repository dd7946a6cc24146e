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

    /// Keeps Chinese characters, but spells out other non-ASCII ones, which may be invisible or look like ASCII.
    private static func legible(_ text: String) -> String {
        let characters = text.unicodeScalars.map { scalar in
            let isLegible = (" "..."~").contains(scalar) || scalar.properties.isUnifiedIdeograph
            return isLegible ? String(scalar) : "<\(scalar.codePoint)>"
        }
        return characters.joined()
    }
}

extension Unicode.Scalar {
    /// The code point in Unicode's notation, such as `U+00A0`.
    var codePoint: String {
        let digits = String(value, radix: 16, uppercase: true)
        return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    }
}
