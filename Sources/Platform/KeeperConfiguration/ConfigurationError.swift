package import Localization

/// All errors in a configuration, in file order, with any hints that may explain them.
package struct ConfigurationError: Error, CustomStringConvertible {
    package let problems: [Problem]

    /// Formats the errors, one per line.
    package func text(in language: Language) -> String {
        problems.map { $0.text(in: language) }.joined(separator: "\n")
    }

    package var description: String { text(in: .english) }
}
