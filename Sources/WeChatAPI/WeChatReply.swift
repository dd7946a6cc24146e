import Basics
package import CurlClient
package import KeeperCore

/// The errcode in a response from WeChat, where errors come with HTTP 200 and under several content types.
package struct WeChatReply {
    /// Zero also if there is none, as in many successful replies.
    package let errcode: Int
    let members: JSON.Object

    /// Returns nil unless the response is a complete JSON object with status 200.
    package init?(_ response: CurlResponse) {
        guard response.status == 200, response.isComplete, let members = JSON.Object(response.body),
            let errcode = members.has("errcode") ? members.integer("errcode") : 0
        else { return nil }
        self.errcode = errcode
        self.members = members
    }

    /// Reads the response to a caller's own call; also nil for a file, whose bytes any WeChat user may have chosen.
    package init?(relayed response: CurlResponse) {
        guard !response.isFile else { return nil }
        self.init(response)
    }

    /// Whether the call's token is invalid or expired; WeChat checks that before it does anything.
    package var refusesToken: Bool { [40001, 40014, 42001].contains(errcode) }
    /// Whether our IP address is missing from the account's allow-list.
    package var refusesAddress: Bool { ErrorTable.entry(for: errcode, isWeCom: false).kind.rejectsAddress }

    /// Explains the errcode of a call that was made with `token`, or with the app's secret if that is nil.
    package func refusal(for app: App, token: Token?) -> Refusal {
        var entry = ErrorTable.entry(for: errcode, isWeCom: app.tokenType == .wecom)
        if token != nil, refusesToken { entry = (.tokenRejected, .backOff) }
        let errmsg = members.string("errmsg") ?? ""
        let text = errmsg.printable(limit: 1000).redacting([token?.secret ?? app.secret.reveal()])
        let words = text.split { " ,;".contains($0) }
        var error = WeChatError(entry.kind, errcode: errcode, app: app.id)
        if let id = words.drop(while: { $0 != "rid:" }).dropFirst().first, Self.isRequestID(id) {
            error.requestID = Excerpt(String(id))
        }
        if refusesAddress {
            // WeChat sometimes masks parts of the address.
            let address = words.first { IPAddress(String($0.map { $0 == "*" ? "0" : $0 })) != nil }
            error.address = address.map { Excerpt(String($0)) }
        } else if entry.kind == .other {
            let plainWords = words.prefix { $0 != "rid:" }.compactMap(Self.plainWord)
            if !plainWords.isEmpty { error.detail = Excerpt(plainWords.joined(separator: " ")) }
        }
        return Refusal(failure: FetchFailure(refusedWith: error), reaction: entry.reaction)
    }

    /// Whether it has the form `6aac005a-01bfdbee-79769285`.
    private static func isRequestID(_ word: Substring) -> Bool {
        let groups = word.split(separator: "-", omittingEmptySubsequences: false)
        return groups.count == 3 && groups.allSatisfy { [UInt8](hex: $0)?.count == 4 }
    }

    /// The word without its closing punctuation; nil if a chat could show it as a link, a mention or markup.
    private static func plainWord(_ word: Substring) -> Substring? {
        if word == "<redacted>" { return word }
        let stem = word.hasSuffix(".") || word.hasSuffix(":") ? word.dropLast() : word
        // A very long word may be a token that we do not know.
        guard (1..<24).contains(stem.utf8.count) else { return nil }
        return stem.utf8.allSatisfy { $0.isAlphanumeric || "_-'".utf8.contains($0) } ? stem : nil
    }
}

extension CurlResponse {
    /// WeChat and WeCom send a file with `Content-Disposition`, and label their own replies as JSON or plain text.
    ///
    /// See https://developer.work.weixin.qq.com/document/path/90254. The type alone is not enough: a file may be text.
    fileprivate var isFile: Bool {
        guard header("Content-Disposition") == nil else { return true }
        guard let type = header("Content-Type")?.lowercased(), !type.isEmpty else { return false }
        let replyTypes = ["application/json", "text/json", "text/plain", "text/html"]
        return !replyTypes.contains { type.hasPrefix($0) }
    }
}
