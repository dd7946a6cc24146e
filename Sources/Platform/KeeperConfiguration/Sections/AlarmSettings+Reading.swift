import Basics
import Localization

extension AlarmSettings {
    /// The maximum length of the console URL, which must leave room for the alarm in a 2,000-byte message.
    private static let maxPageURLBytes = 300

    /// Reads `alarms`, or returns nil if the section is missing or empty, or if the webhook is invalid.
    init?(_ section: ConfigNode) {
        guard section.hasValue else { return nil }

        let webhook = Self.webhook(section.key("webhook").required)
        format = section.key("format").choice(of: Format.allCases) ?? .json
        let defaultLanguage: Language = format == .json ? .english : .chinese
        language = section.key("language").choice(of: Language.allCases) ?? defaultLanguage
        secret = section.key("secret").secret(minLength: 1)
        page = section.key("page").baseURL(.pageURL) { $0.text.utf8.count <= Self.maxPageURLBytes }

        let isSigned = format == .dingtalk || format == .feishu
        if !isSigned {
            section.key("secret").forbid(requiring: "format: dingtalk | feishu")
        }

        guard let webhook else { return nil }
        self.webhook = webhook
    }

    private static func webhook(_ value: ConfigNode) -> HTTPURL? {
        guard let secret = value.secret(minLength: 1) else { return nil }
        guard let url = try? HTTPURL(secret.reveal()) else {
            value.reject(found: .hiddenValue, allowed: .webhookURL)
            return nil
        }
        if url.exposesPlaintext {
            value.warn(.plaintextWebhook)
        }
        return url
    }
}
