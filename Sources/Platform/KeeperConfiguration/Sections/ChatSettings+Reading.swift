import Basics
import Localization

extension ChatSettings {
    private static let maxMentions = 10

    /// Reads the keys that `alarms` and each of its `teams` have, or returns nil if the webhook is invalid.
    init?(_ section: ConfigNode, format: Format, language: Language?) {
        let webhook = Self.webhook(section.key("webhook").required)
        self.format = format
        let defaultLanguage: Language = format == .json ? .english : .chinese
        self.language = language ?? defaultLanguage
        secret = section.key("secret").secret(minLength: 1)
        mentions = Self.mentions(section.key("mention"), for: format)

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

    /// Reads one mention, or a list of them.
    private static func mentions(_ value: ConfigNode, for format: Format) -> [Mention] {
        let items = value.isList ? value.list(maxCount: maxMentions) : [value]
        switch format {
        case .json:
            value.forbid(requiring: "format: wecom | dingtalk | feishu")
            return []
        case .wecom, .dingtalk:
            return items.compactMap { $0.read(.mobileOrUserID, Mention.init(mobileOrUserID:)) }.withoutDuplicates
        case .feishu:
            return items.compactMap { $0.read(.feishuOpenID, Mention.init(openID:)) }.withoutDuplicates
        }
    }
}

extension ChatSettings.Mention {
    fileprivate init?(mobileOrUserID text: String) {
        if text.lowercased() == "all" {
            self = .everyone
        } else if let number = Self.mobileNumber(text) {
            self = .mobile(number)
        } else if text.isName(punctuation: "._-@"), text.utf8.first?.isAlphanumeric == true {
            self = .user(text)
        } else {
            return nil
        }
    }

    fileprivate init?(openID text: String) {
        if text.lowercased() == "all" {
            self = .everyone
        } else if text.hasPrefix("ou_"), text.isName(punctuation: "_") {
            self = .user(text)
        } else {
            return nil
        }
    }

    /// A userid may consist of digits too, so only a mainland number or one with a country code counts.
    private static func mobileNumber(_ text: String) -> String? {
        let bytes = text.utf8
        if bytes.starts(with: "+".utf8) {
            let isNumber = (7...20).contains(bytes.count) && bytes.dropFirst().allSatisfy("0123456789-".utf8.contains)
            return isNumber ? text : nil
        }
        // People write 138-0013-8000 or 138 0013 8000. Digits in any other groups are a userid.
        let groups = bytes.split(omittingEmptySubsequences: false, whereSeparator: "- ".utf8.contains)
        let lengths = groups.map(\.count)
        guard lengths == [11] || lengths == [3, 4, 4], bytes.starts(with: "1".utf8) else { return nil }
        let digits = Array(groups.joined())
        return digits.allSatisfy("0123456789".utf8.contains) ? String(utf8: digits) : nil
    }
}
