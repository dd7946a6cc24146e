import Basics
package import KeeperCore
package import WeChatSimulator

/// An app that is configured on both the nodes and the simulated WeChat.
package struct LabApp: Sendable {
    package var simulated: SimulatedApp
    /// The entry in a node's `apps:`.
    package let yaml: String

    /// Creates an app with the given token type.
    ///
    /// `corporation` applies only to WeCom apps.
    ///
    /// `settings` holds extra YAML fields, such as `tickets: [jsapi], publish: [wch]`.
    package init(
        _ id: String,
        _ type: TokenType = .stable,
        corporation: String = "wwcorporation",
        secret: String = Crypto.randomBytes(16).hex,
        settings: String = ""
    ) {
        let typeFields =
            switch type {
            case .wecom: "kind: wecom, corpid: \(corporation)"
            case .classic: "api: classic"
            default: "api: stable"
            }
        simulated = SimulatedApp(id: id, secret: secret, corporation: type == .wecom ? corporation : nil)
        yaml = "{ appid: \(id), \(typeFields), secret: { value: \"\(secret)\" }, \(settings) }"
    }

    package var id: String { simulated.id }
    package var secret: String { simulated.secret }
}
