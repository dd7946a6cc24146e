/// Advice that follows the name of a setting, and works wherever the app or client is defined.
extension Localized {
    /// Says how to change a client.
    ///
    /// `option` is for `wxkeeper client set`, such as `--can`.
    package static func howToChange(client: String, option: String) -> Localized {
        howToChange(with: "client set \(client) \(option) …")
    }

    /// Says how to change an app.
    ///
    /// `option` is for `wxkeeper app set`, such as `--tickets`.
    package static func howToChange(app: String = "APPID", option: String) -> Localized {
        howToChange(with: "app set \(app) \(option) …")
    }

    /// Says how to make a change.
    ///
    /// `command` omits the program's name.
    package static func howToChange(with command: String) -> Localized {
        Localized(
            en: " (use the console or `wxkeeper \(command)`; if it is defined in the file, edit that and reload)",
            zh: "（在控制台修改，或执行 `wxkeeper \(command)`；如果写在配置文件里，请修改文件后重新加载）"
        )
    }

    /// Returns this phrase directly followed by another.
    package static func + (left: Localized, right: Localized) -> Localized {
        Localized(en: "\(left)\(right)", zh: "\(left)\(right)")
    }
}
