import ArgumentParser
import KeeperConfiguration
import Localization

/// Options for an app's settings other than its secret, which the node validates.
struct AppOptions: ParsableArguments {
    @Option(help: ArgumentHelp(en: "What people call it.", zh: "应用名称。"))
    var name: String?

    @Option(
        help: ArgumentHelp(
            en: "official-account, mini-program or wecom.",
            zh: "official-account（公众号）、mini-program（小程序）或 wecom（企业微信）。"
        )
    )
    var kind: String?

    @Option(help: ArgumentHelp(en: "For WeCom, the corporation's id.", zh: "企业微信的企业 ID。"))
    var corpid: String?

    @Option(help: ArgumentHelp(en: "stable or classic.", zh: "stable（稳定版）或 classic（普通版）。"))
    var api: String?

    @Option(parsing: .upToNextOption, help: "jsapi, wx_card, agent_config")
    var tickets: [String] = []

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp(en: "The hosts whose pages may be signed.", zh: "允许签名的页面域名。")
    )
    var jsDomains: [String] = []

    @Option(parsing: .upToNextOption, help: "seed, silenceper, wechatpy, wxjava-ma, wxjava-mp")
    var publish: [String] = []

    @Option(
        help: ArgumentHelp(
            en: "appsecret lets programs use the AppSecret as their key.",
            zh: "填 appsecret 表示允许程序直接用 AppSecret 当密钥。"
        )
    )
    var dropIn: String?

    /// The settings for which an option was given.
    var settings: [String: JSONValue] {
        let words = ["name": name, "kind": kind, "corpid": corpid, "api": api, "drop-in": dropIn]
        var settings = words.compactMapValues { $0.map(JSONValue.text) }
        settings["tickets"] = JSONValue(optionValues: tickets)
        settings["js-domains"] = JSONValue(optionValues: jsDomains)
        settings["publish"] = JSONValue(optionValues: publish)
        return settings
    }
}
