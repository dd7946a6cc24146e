import Basics

extension ConfigNode {
    private static let maxTextBytes = 4096

    /// Replaces each `${NAME}` with that variable's value and `$${` with `${`, or returns nil on an error.
    ///
    /// A variable's value is treated as data, so it is not expanded again. In the user info or query of a URL it is
    /// percent-encoded, so that a password may contain `/`, `#` or `@`.
    func substitutingVariables(in text: String) -> String? {
        guard text.utf8.count <= Self.maxTextBytes else {
            reject(allowed: .text(maxBytes: Self.maxTextBytes))
            return nil
        }
        hint(at: ForeignSyntax(inFile: text))

        // Most values have no variable, and searching bytes is much faster than searching characters.
        guard text.utf8.contains(UInt8(ascii: "$")) else { return text }

        var result = ""
        var rest = text[...]
        while let opening = rest.firstRange(of: "${") {
            let literal = rest[..<opening.lowerBound]
            result += literal
            rest = rest[opening.upperBound...]

            if literal.last == "$" {
                // This is `$${`, and the result already has its first `$`.
                result += "{"
                continue
            }

            guard let closing = rest.firstIndex(of: "}") else {
                reject(found: .unclosedVariable, allowed: .variableReference)
                return nil
            }
            guard let value = valueToInsert(for: String(rest[..<closing])) else { return nil }
            rest = rest[closing...].dropFirst()

            let isInURL = result.contains("://")
            let isInLogin = isInURL && rest.contains("@")
            let isInQuery = isInURL && result.contains("?")
            if isInLogin || isInQuery {
                result += value.percentEncoded()
            } else {
                result += value
            }
        }
        return result + rest
    }

    /// Returns what `${name}` stands for.
    private func valueToInsert(for name: String) -> String? {
        let hasOperator = name.contains { ":-?+= ".contains($0) }
        if hasOperator, reader.environment[name] == nil {
            reject(found: .variableWithDefault, allowed: .variableReference)
            return nil
        }
        guard var value = lookUpVariable(name) else { return nil }

        // A .env file from Windows leaves a carriage return, and `echo | base64` a line feed. Spaces stay, because they
        // may belong to a password or a name.
        while value.last?.isNewline == true {
            value.removeLast()
        }
        if value.isEmpty {
            reader.addHint(ForeignSyntax.empty.explanation, aboutVariable: name)
        } else if value != value.trimmed {
            reader.addHint(ForeignSyntax.padding.explanation, aboutVariable: name)
        }
        return value
    }

    /// Returns the value of a variable that the file refers to, and records an error if it is not set.
    func lookUpVariable(_ name: String) -> String? {
        if let text = reader.variable(name) { return text }

        // The operator may have written the secret itself in place of the name.
        let shownName = Self.looksLikeVariableName(name) ? name : "…"
        reject(found: .unsetVariable(shownName), allowed: .definedVariable)
        return nil
    }

    /// Whether the text consists of uppercase words separated by underscores, each too short to be a secret.
    private static func looksLikeVariableName(_ text: String) -> Bool {
        guard text.isName(punctuation: "_"), text == text.uppercased() else { return false }
        return text.split(separator: "_").allSatisfy { $0.count < minSecretLength }
    }
}
