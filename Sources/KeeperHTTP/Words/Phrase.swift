/// What people are told, in each of their languages.
///
/// Both stand side by side wherever something is said, so that neither is forgotten. Programs are told the English.
struct Phrase: Hashable, Sendable {
    var english: String
    var chinese: String

    init(_ english: String, _ chinese: String) {
        self.english = english
        self.chinese = chinese
    }

    /// A name, a number or an address, which is the same everywhere.
    init(same text: some CustomStringConvertible) { self.init("\(text)", "\(text)") }

    static func + (left: Phrase, right: Phrase) -> Phrase {
        Phrase(left.english + right.english, left.chinese + right.chinese)
    }

    /// The same as the start of a sentence.
    var capitalized: Phrase { Phrase(english.prefix(1).uppercased() + english.dropFirst(), chinese) }

    subscript(language: Language) -> String {
        switch language {
        case .english: english
        case .chinese: chinese
        }
    }
}

extension Collection<Phrase> {
    /// All of them in one, apart by a mark of each language.
    func joined(by english: String, _ chinese: String) -> Phrase {
        Phrase(map(\.english).joined(separator: english), map(\.chinese).joined(separator: chinese))
    }
}
