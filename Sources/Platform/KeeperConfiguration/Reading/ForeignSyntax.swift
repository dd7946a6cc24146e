import Basics

/// Syntax that a shell, Compose or a `.env` loader would have interpreted, but that is still in a value.
///
/// We take values literally, because a password may contain any of this. So it never makes a value invalid. It only
/// explains why the value may be rejected, here or later by Redis or WeChat.
package enum ForeignSyntax: Sendable {
    case quotes
    case comment
    /// A whole line of a `.env` file, such as `export NAME=value`.
    case assignment
    /// `$NAME`, `$(NAME)` or `${NAME}`.
    case reference
    /// `$$`, which is Compose's way to write `$`.
    case doubledDollar
    /// A leading `~/`.
    case homeDirectory
    /// White space at either end of a value that is inserted into another.
    case padding
    /// An empty value that is inserted into another, which is what Compose passes for a variable that it lacks.
    case empty

    /// Examines the value of a variable, or the contents of a secret's file.
    package init?(inValue text: String) {
        if text.isInQuotes {
            self = .quotes
        } else if Self.isAssignment(text) {
            self = .assignment
        } else if text.contains(" #") || text.contains("\t#") {
            self = .comment
        } else if text.contains("${") || Self.hasBareReference(text) {
            self = .reference
        } else if text.hasPrefix("~/") {
            self = .homeDirectory
        } else {
            return nil
        }
    }

    /// Examines a value in the configuration file, where YAML has dealt with quotes and comments.
    init?(inFile text: String) {
        if text.utf8.starts(with: "~/".utf8) {
            self = .homeDirectory
            return
        }
        // Most values have no dollar sign, and searching bytes is much faster than searching characters.
        guard text.utf8.contains(UInt8(ascii: "$")) else { return nil }

        if Self.hasBareReference(text) {
            self = .reference
        } else if text.replacing("$${", with: "").contains("$$") {
            self = .doubledDollar
        } else {
            return nil
        }
    }

    /// Base64 has `=` too, but only at its end.
    private static func isAssignment(_ text: String) -> Bool {
        let sides = text.trimmingPrefix("export ").split(separator: "=", maxSplits: 1)
        guard sides.count == 2, !sides[1].hasPrefix("=") else { return false }
        return isVariableName(sides[0].trimmed)
    }

    /// Whether the text, or a whole part of a URL or a path, is `$NAME` or `$(NAME)`.
    private static func hasBareReference(_ text: String) -> Bool {
        text.split { ":/@=&".contains($0) }.contains { part in
            let name = part.dropFirst().filter { !"()".contains($0) }
            return part.hasPrefix("$") && isVariableName(String(name))
        }
    }

    private static func isVariableName(_ text: String) -> Bool {
        text.isName(punctuation: "_") && text.first?.isLetter == true && text == text.uppercased()
    }
}

extension String {
    /// Whether the text begins and ends with the same quotation mark.
    var isInQuotes: Bool {
        ["\"", "'"].contains { hasPrefix($0) && hasSuffix($0) }
    }
}
