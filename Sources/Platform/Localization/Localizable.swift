package import Basics
package import KeeperCore

/// A value that can be interpolated into localized text.
package protocol Localizable {
    func text(in language: Language) -> String
}

extension Excerpt: Localizable {
    /// The text without control characters, which could forge a line in a log, a terminal or a chat.
    package func text(in language: Language) -> String { text.withoutControls() }
}

extension String: Localizable {
    /// Any string may be untrusted, so it is treated as an `Excerpt`.
    package func text(in language: Language) -> String { Excerpt(self).text(in: language) }
}

extension Duration: Localizable {
    /// The duration in one unit, such as `90 s` or `5 分钟`.
    ///
    /// Seconds are rounded up, so that a short wait is never "0 s". Minutes and hours are rounded to the nearest whole
    /// number.
    package func text(in language: Language) -> String {
        let seconds = Int((milliseconds + 999) / 1000)
        if seconds < 120 {
            return Localized(en: "\(seconds) s", zh: "\(seconds) 秒").text(in: language)
        }
        if seconds < 7200 {
            let minutes = (seconds + 30) / 60
            return Localized(en: "\(minutes) min", zh: "\(minutes) 分钟").text(in: language)
        }
        let hours = (seconds + 1800) / 3600
        return Localized(en: "\(hours) h", zh: "\(hours) 小时").text(in: language)
    }
}

extension Int: Localizable {
    package func text(in language: Language) -> String { description }
}

extension IPAddress: Localizable {
    package func text(in language: Language) -> String { description }
}

extension AppID: Localizable {
    package func text(in language: Language) -> String { rawValue.text(in: language) }
}

extension CredentialID: Localizable {
    package func text(in language: Language) -> String { description.text(in: language) }
}

extension NodeName: Localizable {
    package func text(in language: Language) -> String { rawValue.text(in: language) }
}

extension DirectoryItem: Localizable {
    /// The item's kind and id, such as `client shop`.
    package func text(in language: Language) -> String {
        switch self {
        case .app(let id): Localized(en: "app \(id)", zh: "应用 \(id)").text(in: language)
        case .client(let id): Localized(en: "client \(id)", zh: "客户端 \(id)").text(in: language)
        }
    }
}
