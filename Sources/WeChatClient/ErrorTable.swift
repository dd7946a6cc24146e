package import KeeperCore
import KeeperSupport

/// What each errcode means for us: its row in the message table, and when to ask again.
///
/// Only codes count, because WeChat's texts differ between endpoints.
enum ErrorTable {
    static func entry(for errcode: Int, isWeCom: Bool) -> (message: String, reaction: Refusal.Reaction) {
        let hour = Refusal.Reaction.pause(for: .seconds(3600))
        return switch errcode {
        case -1: ("wechat-busy", .backOff)
        case 45011, 45033: ("wechat-rate", .nextMinute)
        // WeCom counts per minute and hour: https://developer.work.weixin.qq.com/document/path/90454
        case 45009 where isWeCom: ("wechat-rate", .nextMinute)

        // Somebody has to act, and may do so at any time.
        case 40164, 45035, 61004: ("address-refused", .slowly)
        case 60020: ("address-refused.wecom", .slowly)
        case 89501...89505: ("admin-pending", .slowly)

        // A known time has to pass, or asking often would do harm.
        case 40243: ("secret-frozen", .pause(for: .seconds(600)))
        case 45009: ("wechat-quota", hour)
        case 50002, 50004, 50007: ("account-restricted", hour)
        case 89507: ("admin-refused", hour)
        case 89506: ("admin-refused", .pause(for: .seconds(86_400)))

        // Asking again cannot help.
        case 40001, 40091, 40125: ("wrong-secret", .stop)
        case 40013, 2_000_002: ("wrong-appid", .stop)
        case 48001, 48004: ("api-forbidden", .stop)
        case 50003, 301_007: ("account-restricted", .stop)
        case 61003, 61009...61011, 61023, 61024: ("third-party-platform", .stop)
        case 40002, 41002, 41004, 43002, 43003, 44002, 47001: ("wechat-malformed", .stop)

        default: ("wechat-refused", .slowly)
        }
    }
}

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
