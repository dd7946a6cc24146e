package import Basics
package import Localization

/// The `alarms` section, which says where alarms are sent.
///
/// Printing it omits the fields, because an `HTTPURL` prints its path, and Feishu puts the bot's key there.
package struct AlarmSettings: Sendable, Equatable, CustomReflectable {
    package enum Format: String, Sendable, CaseIterable {
        case json, wecom, dingtalk, feishu
    }

    /// The whole URL is secret, because it contains the bot's key.
    package var webhook: HTTPURL
    package var format: Format
    package var language: Language
    /// The secret for signing messages to a DingTalk or Feishu bot.
    package var secret: Secret?
    /// The console URL that messages link to, without a trailing slash, or nil for the node's own console.
    package var page: HTTPURL?

    package var customMirror: Mirror { Mirror(self, children: []) }
}
