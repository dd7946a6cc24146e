import Basics
package import CurlClient
package import KeeperConfiguration
package import KeeperCore

/// The JSON body of a response from WeChat, with its errcode.
///
/// WeChat sends errors with HTTP 200 and various content types, so only the body distinguishes them from a success.
package struct WeChatReply {
    /// The token is invalid or not the latest (40001), malformed (40014), or expired (42001).
    private static let tokenErrcodes = [40001, 40014, 42001]

    /// The errcode, or zero if there is none, as in many successful replies.
    package let errcode: Int
    let members: JSON.Object

    /// Returns nil unless the response is a complete JSON object with status 200.
    package init?(_ response: CurlResponse) {
        guard response.status == 200, response.isComplete else { return nil }
        guard let members = JSON.Object(response.body) else { return nil }
        self.members = members

        if members.has("errcode") {
            guard let errcode = members.integer("errcode") else { return nil }
            self.errcode = errcode
        } else {
            self.errcode = 0
        }
    }

    /// Parses the response to a call that the gateway has relayed.
    ///
    /// This also returns nil for a file, because any WeChat user can upload one that looks like an error.
    package init?(relayed response: CurlResponse) {
        guard !response.isFile else { return nil }
        self.init(response)
    }

    /// Whether the call's token is invalid or expired.
    ///
    /// WeChat checks the token before it does anything else.
    package var rejectsToken: Bool { Self.tokenErrcodes.contains(errcode) }

    /// Whether our IP address is missing from the account's allow-list.
    package var rejectsAddress: Bool { ErrorTable.entry(for: errcode, isWeCom: false).kind.rejectsAddress }

    /// Whether WeChat has a temporary internal error.
    var isBusy: Bool { ErrorTable.entry(for: errcode, isWeCom: false).kind == .busy }

    /// Interprets the errcode of a call that was made with `token`, or with the app's secret if `token` is nil.
    ///
    /// The result contains neither the token nor the secret, so it is safe to log and to send in an alarm.
    package func rejection(for app: App, token: Token?) -> Rejection {
        let isWeChatTokenFetch = token == nil && app.hasToken && app.tokenType != .wecom
        let entry: ErrorTable.Entry
        if token != nil, rejectsToken {
            // The table would treat 40001 as a wrong secret, but this call did not send one.
            entry = ErrorTable.Entry(.tokenRejected, .backOff)
        } else if isWeChatTokenFetch, errcode == 48001 {
            // The table would blame a ticket, but this call asked for the token.
            entry = ErrorTable.Entry(.tokenAPIForbidden, .stop)
        } else {
            entry = ErrorTable.entry(for: errcode, isWeCom: app.tokenType == .wecom)
        }

        let sentSecret = token?.secret ?? app.secret?.reveal() ?? ""
        let text = ErrorText(members.string("errmsg") ?? "", hiding: sentSecret)

        var error = WeChatError(entry.kind, errcode: errcode, app: app.id)
        error.requestID = text.requestID
        if rejectsAddress {
            error.address = text.address
        } else if entry.kind == .other {
            // We have no message of our own for this errcode.
            error.detail = text.plainWords
        }

        let isWeComTokenFetch = token == nil && app.tokenType == .wecom
        if isWeComTokenFetch, errcode == 45009 {
            // WeCom also limits each IP address: https://developer.work.weixin.qq.com/document/path/90454
            error.mayBePerAddress = true
        }
        return Rejection(failure: FetchFailure(rejectedWith: error), reaction: entry.reaction)
    }
}

extension CurlResponse {
    private static let replyTypes = ["application/json", "text/json", "text/plain", "text/html"]

    /// Whether the response is a file.
    ///
    /// WeChat and WeCom send files with `Content-Disposition`, and label their own replies as JSON or text. The type
    /// alone is not enough, because a file may be text. See https://developer.work.weixin.qq.com/document/path/90254.
    fileprivate var isFile: Bool {
        if header("Content-Disposition") != nil { return true }

        guard let type = header("Content-Type"), !type.isEmpty else { return false }
        return !Self.replyTypes.contains { replyType in
            type.utf8.starts(with: replyType.utf8) { $0.asciiLowercased == $1 }
        }
    }
}
