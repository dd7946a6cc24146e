import Basics

/// Finds the characters that Chinese input methods and chat programs substitute for YAML's punctuation.
///
/// YAML treats them as ordinary text, so the errors that they cause do not point to the real problem.
enum Lookalikes {
    /// The lookalikes outside Unicode's block of full-width forms.
    private static let asciiForms: [Unicode.Scalar: Character] = [
        "、": ",", "。": ".", "【": "[", "】": "]", "“": "\"", "”": "\"", "‘": "'", "’": "'", "—": "-",
    ]
    /// The full-width forms of `!` to `~`, in the order of ASCII.
    private static let fullWidthForms: ClosedRange<UInt32> = 0xFF01...0xFF5E

    /// Returns one problem for each line that contains a lookalike character.
    static func problems(in lines: [String?], file: String) -> [Problem] {
        lines.enumerated().compactMap { index, line in
            guard let line, let explanation = first(in: withoutFreeText(line)) else { return nil }
            return Problem(explanation, source: file, line: index + 1)
        }
    }

    /// Describes the first lookalike or invisible character.
    static func first(in text: String) -> ProblemText? {
        for scalar in text.unicodeScalars where !scalar.isASCII {
            if let ascii = asciiForm(of: scalar) {
                return .mismatch(found: .fullWidth(scalar), allowed: .ascii(ascii))
            }
            if scalar.properties.isWhitespace || scalar.properties.generalCategory == .format {
                return .mismatch(found: .invisible(scalar), allowed: .plainSpace)
            }
        }
        return nil
    }

    /// Strips a comment or an app's name, both of which may contain any character.
    private static func withoutFreeText(_ line: String) -> String {
        let code = Array(line.utf8.prefix { $0 != UInt8(ascii: "#") })
        let end = code.firstRange(of: "name: ".utf8)?.lowerBound ?? code.endIndex
        return String(utf8: code[..<end])
    }

    private static func asciiForm(of scalar: Unicode.Scalar) -> Character? {
        // Parentheses mean nothing in our syntax, and are common in Chinese file names.
        if scalar == "（" || scalar == "）" { return nil }
        guard fullWidthForms.contains(scalar.value) else { return asciiForms[scalar] }

        let offset = UInt8(scalar.value - fullWidthForms.lowerBound)
        return Character(Unicode.Scalar(UInt8(ascii: "!") + offset))
    }
}
