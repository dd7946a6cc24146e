package import Localization

/// Every mistake of a configuration, in the order of the file.
package struct ConfigurationError: Error, CustomStringConvertible {
    package let problems: [Problem]

    /// One line for each mistake.
    package func text(in language: Language) -> String {
        problems.map { $0.text(in: language) }.joined(separator: "\n")
    }

    package var description: String { text(in: .english) }
}
