/// Finds the characters that Chinese input methods and chat programs put in place of YAML's punctuation.
///
/// To YAML they are ordinary text, so the mistakes that they cause say nothing of the real reason.
enum Lookalikes {
    private static let asciiForms: [Unicode.Scalar: Character] = [
        "：": ":", "，": ",", "、": ",", "。": ".", "．": ".",
        "［": "[", "］": "]", "【": "[", "】": "]", "｛": "{", "｝": "}",
        "“": "\"", "”": "\"", "‘": "'", "’": "'",
        "－": "-", "—": "-", "／": "/", "＃": "#", "＠": "@", "＄": "$",
    ]

    /// One problem for each line that has such a character.
    static func problems(in bytes: [UInt8], file: String) -> [Problem] {
        let lines = bytes.withoutByteOrderMark.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return lines.enumerated().compactMap { index, line in
            guard let explanation = firstLookalike(in: withoutFreeText(line)) else { return nil }
            return Problem(explanation, source: file, line: index + 1)
        }
    }

    /// Cuts off a comment or the name of an app, in which any character is welcome.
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
