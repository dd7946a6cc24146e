package import Localization

/// Messages about the console's login.
extension Message {
    package static let loginKeyUnknown = Message(
        code: "login-key-unknown",
        severity: .warning,
        summary: Localized(en: "this key is unknown, revoked or expired", zh: "密钥不存在、已吊销或已过期"),
        advice: Localized(
            en: "use a key with the observe permission, such as the one in admin.key",
            zh: "请使用有 observe 权限的客户端密钥，例如 admin.key 中的密钥"
        )
    )
}
