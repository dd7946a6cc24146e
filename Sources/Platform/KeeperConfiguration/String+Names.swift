import Basics

extension String {
    /// Whether this consists of 1 to `limit` ASCII letters, digits and characters from `punctuation`.
    ///
    /// The defaults apply to cluster, node and client names.
    package func isName(punctuation: String = "._-", limit: Int = 64) -> Bool {
        guard (1...limit).contains(utf8.count) else { return false }
        return utf8.allSatisfy { $0.isAlphanumeric || punctuation.utf8.contains($0) }
    }

    /// Whether this starts with WeCom's corpid prefix.
    ///
    /// Older corpids start with `wx` and cannot be distinguished from appids.
    package var looksLikeCorpID: Bool {
        lowercased().utf8.starts(with: "ww".utf8)
    }

    /// Whether this looks like a WeChat appid: `wx` followed by 16 letters or digits.
    var looksLikeAppID: Bool {
        utf8.count == 18 && hasPrefix("wx") && isName(punctuation: "")
    }
}
