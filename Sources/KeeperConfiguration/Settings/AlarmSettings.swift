package import Basics
package import KeeperMessages

/// The section `alarms`: where alarms are sent.
package struct AlarmSettings: Sendable, Equatable {
    package enum Format: String, Sendable, CaseIterable {
        case json, wecom, dingtalk, feishu
    }

    /// The whole URL is secret, because it contains the robot's key.
    package var webhook: Secret
    package var format: Format
    package var language: Language
    /// Signs the messages to a robot of DingTalk or Feishu.
    package var secret: Secret?
}
