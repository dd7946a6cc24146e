/// Finds the characters that Chinese input methods and chat programs substitute for YAML's punctuation.
///
/// YAML treats them as ordinary text, so the errors that they cause do not point to the real problem.
enum Lookalikes {
    private static let asciiForms: [Unicode.Scalar: Character] = [
        "：": ":", "，": ",", "、": ",", "。": ".", "．": ".",
        "［": "[", "］": "]", "【": "[", "】": "]", "｛": "{", "｝": "}",
        "“": "\"", "”": "\"", "‘": "'", "’": "'",
        "－": "-", "—": "-", "／": "/", "＃": "#", "＠": "@", "＄": "$",
    ]

    /// Returns one problem for each line that contains a lookalike character.
    static func problems(in bytes: [UInt8], file: String) -> [Problem] {
        let lines = bytes.withoutByteOrderMark.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return lines.enumerated().compactMap { index, line in
            guard let explanation = firstLookalike(in: withoutFreeText(line)) else { return nil }
            return Problem(explanation, source: file, line: index + 1)
        }
    }

    /// Strips a comment or an app's name, both of which may contain any character.
    private static func withoutFreeText(_ line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let code = line.prefix { $0 != UInt8(ascii: "#") }
        guard let nameKey = code.firstRange(of: "name: ".utf8) else { return code }
        return code[..<nameKey.lowerBound]
    }

    private static func firstLookalike(in bytes: ArraySlice<UInt8>) -> ProblemText? {
        guard let text = String(validating: bytes, as: UTF8.self) else { return nil }

        for scalar in text.unicodeScalars where !scalar.isASCII {
            if let ascii = asciiForms[scalar] {
                return .mismatch(found: .fullWidth(scalar), allowed: .ascii(ascii))
            }
            if scalar.properties.isWhitespace || scalar.properties.generalCategory == .format {
                return .mismatch(found: .invisible(scalar), allowed: .plainSpace)
            }
        }
        return nil
    }
}
