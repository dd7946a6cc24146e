import Basics

extension String {
    /// Whether this consists of 1 to `limit` ASCII letters, digits and characters of `punctuation`.
    ///
    /// The defaults are the rule for the names of clusters, nodes and clients.
    package func isName(punctuation: String = "._-", limit: Int = 64) -> Bool {
        guard (1...limit).contains(utf8.count) else { return false }
        return utf8.allSatisfy { $0.isAlphanumeric || punctuation.utf8.contains($0) }
    }

    /// Whether this has the prefix of WeCom's ids (older corporations use `wx…`, which looks just like an appid).
    package var looksLikeCorpID: Bool {
        lowercased().utf8.starts(with: "ww".utf8)
    }

    /// Whether this has the form of the appids that WeChat issues: `wx` and 16 letters or digits.
    var looksLikeAppID: Bool {
        utf8.count == 18 && hasPrefix("wx") && isName(punctuation: "")
    }
}
