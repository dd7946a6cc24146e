internal import KeeperCore

extension AppStatus {
    /// How the app is, for a person.
    var words: Phrase {
        var parts = isWell ? [Phrase("well", "正常")] : []
        if (left ?? .zero) <= .zero { parts.append(Phrase("no valid token", "没有可用的 token")) }
        if isInDoubt { parts.append(Phrase("in doubt", "可能已被替换")) }
        if let trouble { parts.append(PhraseBook.standard.phrase(trouble.summary)) }
        return parts.joined(by: "; ", "；")
    }

    /// The same without the words of others: `no valid token; errcode 40164`.
    var brief: Phrase {
        guard !isWell else { return Phrase("well", "正常") }
        var parts = (left ?? .zero) <= .zero ? [Phrase("no valid token", "没有可用的 token")] : []
        if isInDoubt { parts.append(Phrase("in doubt", "可能已被替换")) }
        if let trouble {
            parts.append(
                trouble.errcode.map { Phrase(same: "errcode \($0)") }
                    ?? Phrase("the last attempt failed", "最近一次尝试失败"))
        }
        return parts.joined(by: "; ", "；")
    }

    /// What somebody should do about an app that is not well.
    var deed: Phrase {
        if line.isTicket, let errcode = trouble?.errcode, Advice.deadTokenCodes.contains(errcode) {
            return Phrase("Nothing: it is asked for again with the app's next token", "不用处理：更换该应用的 token 之后会再取")
        }
        // A call that Redis held up never reached WeChat, and its summary ends with the remedy.
        if let trouble, trouble.contact == .untried, trouble.summary.contains("Redis"),
            let remedy = trouble.summary.split(separator: "; ").last
        {
            return PhraseBook.standard.phrase(String(remedy)).capitalized
        }
        if let trouble { return Advice.deed(on: trouble.errcode, line) }
        return Phrase(
            "Nothing yet: the leader fetches another. If it stays so for a minute, see the leader's log",
            "暂时不用处理：leader 会另取一个。如果一分钟后还是这样，看 leader 的日志")
    }
}
