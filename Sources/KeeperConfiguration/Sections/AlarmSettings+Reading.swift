import Basics
import KeeperMessages

extension AlarmSettings {
    /// Reads `alarms`; nil if the section is left out or blank.
    init?(_ section: Value) {
        guard section.isGiven else { return nil }

        webhook = Self.webhook(section["webhook"].required) ?? Secret("")
        format = section["format"].choice(of: Format.allCases) ?? .json
        language = section["language"].choice(of: Language.allCases) ?? .english
        secret = section["secret"].secret(minLength: 1)

        let isSigned = format == .dingtalk || format == .feishu
        if !isSigned {
            section["secret"].forbid(without: "format: dingtalk | feishu")
        }
    }

    private static func webhook(_ value: Value) -> Secret? {
        guard let secret = value.secret(minLength: 1) else { return nil }
        guard let url = try? HTTPURL(secret.reveal()) else {
            value.reject(found: .hiddenValue, allowed: .webhookURL)
            return nil
        }
        if url.exposesPlaintext {
            value.warn(.plaintextWebhook)
        }
        return secret
    }
}
