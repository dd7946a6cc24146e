/// The words of `text` that are as long as a token of WeChat's, which has at least 136 characters.
///
/// Nothing else that we say has half as many in one word.
func wordsLikeTokens(in text: String) -> [Substring] {
    text.split { !$0.isPartOfToken }.filter { $0.count > 64 }
}

extension Character {
    fileprivate var isPartOfToken: Bool { isASCII && (isLetter || isNumber || self == "_" || self == "-") }
}
