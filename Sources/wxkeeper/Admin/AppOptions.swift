import ArgumentParser
import KeeperConfiguration
import Localization

/// Options for an app's settings, excluding its secret.
///
/// Validation is left to the node.
struct AppOptions: ParsableArguments {
    static let apiHelp = ArgumentHelp(
        en: "The token API to use: 'stable', 'classic', or 'none' for an app with only logins or callbacks.",
        zh: "获取 token 的接口：stable（稳定版）、classic（普通版）或 none（只用于登录或回调，不获取 token）。"
    )

    @Option(help: ArgumentHelp(en: "The app's display name.", zh: "应用名称。"))
    var name: String?

    @Option(
        help: ArgumentHelp(
            en: "The kind of app: 'official-account', 'mini-program' or 'wecom'.",
            zh: "应用类型：official-account（公众号）、mini-program（小程序）或 wecom（企业微信）。"
        )
    )
    var kind: String?

    @Option(help: ArgumentHelp(en: "The corpid of a WeCom app.", zh: "企业微信的企业 ID。"))
    var corpid: String?

    @Option(help: apiHelp)
    var api: String?

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp(
            en: "The ticket types to fetch: 'jsapi', 'wx_card', 'agent_config', 'sdk'.",
            zh: "需要维护的 ticket 类型：jsapi、wx_card、agent_config、sdk。"
        )
    )
    var tickets: [String] = []

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp(en: "The domains allowed in JS-SDK signatures.", zh: "允许签名的页面域名。")
    )
    var jsDomains: [String] = []

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp(
            en: "Publish the token to Redis in these formats: wch, silenceper, wechatpy, wxjava-ma, wxjava-mp.",
            zh: "按这些格式把 token 写入 Redis：wch、silenceper、wechatpy、wxjava-ma、wxjava-mp。"
        )
    )
    var publish: [String] = []

    @Option(
        help: ArgumentHelp(
            en: "Pass 'appsecret' to let programs use the AppSecret as their key.",
            zh: "填 appsecret 表示允许程序直接用 AppSecret 当密钥。"
        )
    )
    var dropIn: String?

    @Flag(
        help: ArgumentHelp(
            en: "Keep the clients, waiting events and chats of a WeCom app's name, because it is the same app.",
            zh: "确认这就是原来那个企业微信应用，保留该名称下的授权、积压和团队群。"
        )
    )
    var sameApp = false

    @OptionGroup var other: SetOption

    /// Returns the settings specified on the command line.
    func settings() throws(CommandError) -> [String: JSONValue] {
        let values = ["name": name, "kind": kind, "corpid": corpid, "api": api, "drop-in": dropIn]
        var settings = values.compactMapValues { $0.map(JSONValue.text) }
        settings["tickets"] = JSONValue(optionValues: tickets)
        settings["js-domains"] = JSONValue(optionValues: jsDomains)
        settings["publish"] = JSONValue(optionValues: publish)
        return try other.applied(to: settings)
    }
}
