import ArgumentParser
import Basics
import CurlClient
import Localization

struct RefreshCommand: AsyncParsableCommand {
    private struct Reply: Decodable {
        let accessToken: String?
        let expiresIn: Int
        let refreshed: Bool?
        let stillValid: Bool?
    }

    static let configuration = CommandConfiguration(
        commandName: "refresh",
        abstract: Localized(en: "Fetch a new token from WeChat now.", zh: "立即向微信获取新的 token。").translated
    )

    @Argument(help: ArgumentHelp(en: "The appid.", zh: "应用的 appid。"))
    var appid: String

    @Option(
        help: ArgumentHelp(
            en: """
                Instead of forcing a refresh, read a token from this file ('-' for standard input) and report it \
                as rejected by WeChat.
                """,
            zh: "只上报被微信拒绝的 token，从该文件读取（- 表示标准输入）。",
            valueName: "file"
        )
    )
    var stale: String?

    @OptionGroup var node: RemoteOptions

    func run() async throws {
        let reportedToken = try stale.map { try Secret(file: $0, source: "--stale").reveal() }

        let response: CurlResponse
        if let reportedToken {
            response = try await node.post("/token/refresh", body: ["appid": appid, "access_token": reportedToken])
        } else {
            response = try await node.post("/operate/refresh", body: ["appid": appid])
        }

        try node.print(response) { (reply: Reply) in
            let outcome = outcome(of: reply, reportedToken: reportedToken)
            return RemotePhrase.refreshResult(outcome, secondsLeft: reply.expiresIn).translated
        }
    }

    private func outcome(of reply: Reply, reportedToken: String?) -> Localized {
        if reply.refreshed == true { return RemotePhrase.newToken }
        if reply.stillValid == true { return RemotePhrase.tokenStillValid }

        // A forced refresh always reaches WeChat, but WeCom returns the current token until it expires.
        let isSameToken = reportedToken == nil || reply.accessToken == reportedToken
        return isSameToken ? RemotePhrase.sameToken : RemotePhrase.newerToken
    }
}
