internal import Foundation
internal import KeeperCore

/// A button by which an operator orders something, after a question.
struct OrderView {
    /// Below `/operate/`.
    let path: String
    /// JSON.
    let body: String
    let label: String
    let question: String
    /// What it does, for whoever is not sure.
    let effect: String

    private init(
        _ path: String, _ fields: [String: String], _ label: Phrase, _ question: Phrase, _ effect: Phrase,
        _ language: Language
    ) {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        self.path = path
        // A dictionary of texts always has a form in JSON.
        body = (try? encoder.encode(fields)).map { String(decoding: $0, as: UTF8.self) } ?? "{}"
        self.label = label[language]
        self.question = question[language]
        self.effect = effect[language]
    }

    /// The leader hands over to another node.
    static func stepDown(_ leader: String, in language: Language) -> OrderView {
        OrderView(
            "step-down", [:], Phrase("Step down", "交出 leader"),
            Phrase("Shall \(leader) step down?", "确定让 \(leader) 交出 leader？"),
            Phrase(
                "Another node leads within a second. Tokens are served all the while.",
                "一秒内由其他节点接任，期间 token 照常提供。"), language)
    }

    /// The app's token is replaced; what becomes of the old one depends on the line.
    static func refresh(_ appid: String, _ line: CredentialLine, in language: Language) -> OrderView {
        OrderView(
            "refresh", ["appid": appid], Phrase("Replace", "更换"),
            Phrase("Replace the token of \(appid)?", "确定更换 \(appid) 的 token？"), line.effectOfReplacing, language)
    }
}

extension CredentialLine {
    /// What becomes of a token that is replaced because an operator asks, as WeChat describes it.
    fileprivate var effectOfReplacing: Phrase {
        switch self {
        case .classic:
            Phrase(
                "WeChat issues a new one, and this counts against the day's quota. Whoever holds the old one should "
                    + "fetch the new one within five minutes.",
                "微信会发一个新的，并计入当天的额度。拿着旧 token 的程序应在五分钟内取新的。")
        case .stable:
            Phrase(
                "WeChat issues a new one and makes the old one void: whoever holds that may be refused until it "
                    + "fetches the new one. Do it when a token has leaked; WeChat allows it "
                    + "20 times a day.",
                "微信会发一个新的，并使旧的作废：拿着旧 token 的程序在取到新的之前可能被拒绝。"
                    + "只该在 token 泄露时使用，微信一天只允许 20 次。")
        case .wecom:
            Phrase(
                "WeCom is asked for a token, and may give the same one again: then nothing changes.",
                "会向企业微信再取一次；它可能返回同一个 token，那就什么都没变。")
        case .ticket: Phrase("WeChat is asked for the ticket again.", "会向微信再取一次 ticket。")
        }
    }
}
