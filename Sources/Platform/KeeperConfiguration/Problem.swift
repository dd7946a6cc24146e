package import Localization

/// A mistake or a warning; it never contains a secret, or the value that replaced a `${NAME}`.
package struct Problem: Error, Sendable, Hashable, CustomStringConvertible {
    /// The path of the file, or the name of the variable; empty for what was sent to the API.
    package let source: String
    /// Counts from 1; nil for a variable, and for a file that cannot be read.
    package let line: Int?
    /// Such as `apps[1].secret`; empty for the file as a whole.
    package let keyPath: String
    package let explanation: ProblemText

    init(_ explanation: ProblemText, source: String, line: Int? = nil, keyPath: String = "") {
        self.explanation = explanation
        self.source = source
        self.line = line
        self.keyPath = keyPath
    }

    /// One line, such as `prod.yaml:14: apps[1].api: found "new"; allowed: stable, classic`.
    package func text(in language: Language) -> String {
        "\(place): \(explanation.text(in: language))"
    }

    /// Where it is, in any language: `prod.yaml:14: apps[1].api`.
    package var place: String {
        var place = source
        if let line {
            place += ":\(line)"
        }
        if !keyPath.isEmpty {
            place += ": \(keyPath)"
        }
        return place
    }

    package var description: String { text(in: .english) }
}
