import Basics
package import Localization

/// Text from a configuration, as a message about it may repeat it.
package enum Quotation: Localizable {
    case shown(String)
    /// The text may be a secret, so only its number of characters is told.
    case hidden(length: Int)

    package func text(in language: Language) -> String {
        switch self {
        case .shown(let text):
            "\"\(text.printable())\""
        case .hidden(let length):
            Localized(en: "\(length) characters (not shown)", zh: "***（\(length) 个字符）").text(in: language)
        }
    }
}
