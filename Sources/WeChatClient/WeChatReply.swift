package import KeeperCore
import KeeperSupport

/// The errcode in a response from WeChat, where errors come with HTTP 200 and under any content type.
package struct WeChatReply {
    /// Zero also if there is none, as in many successful replies.
    package let errcode: Int
    private let errmsg: String

    /// Returns nil unless the response is a complete JSON object with status 200.
    package init?(_ response: CurlResponse) {
        guard response.status == 200, response.isComplete, let fields = JSON.fields(response.body),
            let errcode = Int32(fields.first { $0.name == "errcode" }?.value ?? "0")
        else { return nil }
        (self.errcode, errmsg) = (Int(errcode), fields.first { $0.name == "errmsg" }?.value ?? "")
    }

    /// Whether the call's token is invalid or expired; WeChat checks that before it does anything.
    package var refusesToken: Bool { [40001, 40014, 42001].contains(errcode) }
    /// Whether our IP address is missing from the account's allow-list.
    package var refusesAddress: Bool { ErrorTable.entry(for: errcode, isWeCom: false).message.hasPrefix("address-") }

    /// Explains the errcode of a call that was made with `token`, or with the app's secret if that is nil.
    package func refusal(for app: App, token: Token?) -> Refusal {
        var entry = ErrorTable.entry(for: errcode, isWeCom: app.line == .wecom)
        if token != nil, refusesToken { entry = ("token-refused", .backOff) }
        let text = errmsg.printable(limit: 1000).redacting([token?.secret ?? app.secret.reveal()])
        let words = text.split { " ,;".contains($0) }
        var trouble = Trouble(
            entry.message, ["appid": "\(app.id)"], errcode: errcode, contact: refusesAddress ? .shutOut : .met)
        // WeChat's console can explain a request by this id for a week.
        if let id = words.drop(while: { $0 != "rid:" }).dropFirst().first, id.count == 26 { trouble["rid"] = "\(id)" }
        if refusesAddress {
            // WeChat sometimes masks parts of the address.
            trouble["address"] = words.first { IPAddress(String($0.map { $0 == "*" ? "0" : $0 })) != nil }.map {
                "\($0)"
            }
        } else if entry.message == "wechat-refused", !words.isEmpty {
            // A very long word may be a token that we do not know.
            trouble["detail"] = .text(words.prefix { $0 != "rid:" }.filter { $0.count < 24 }.joined(separator: " "))
        }
        return Refusal(trouble: trouble, reaction: entry.reaction)
    }
}
