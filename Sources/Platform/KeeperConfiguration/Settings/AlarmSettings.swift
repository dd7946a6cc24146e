package import Basics
package import Localization

/// The section `alarms`: where alarms are sent.
///
/// It prints without its fields, because an `HTTPURL` shows its path, where Feishu has the robot's key.
package struct AlarmSettings: Sendable, Equatable, CustomReflectable {
    package enum Format: String, Sendable, CaseIterable {
        case json, wecom, dingtalk, feishu
    }

    /// The whole URL is secret, because it contains the robot's key.
    package var webhook: HTTPURL
    package var format: Format
    package var language: Language
    /// Signs the messages to a robot of DingTalk or Feishu.
    package var secret: Secret?
    /// The status page that messages link to, without a trailing slash; nil means the node's own.
    package var page: HTTPURL?

    package var customMirror: Mirror { Mirror(self, children: []) }
}
