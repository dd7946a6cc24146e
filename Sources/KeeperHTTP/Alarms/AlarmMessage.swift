internal import Foundation
internal import KeeperCore

/// One message about alarms, in the format of its receiver.
struct AlarmMessage {
    let cluster: String
    let node: NodeName
    let report: AlarmReport

    /// The longest text, in bytes. WeCom's robots take no longer one, DingTalk's ten times as much:
    /// https://developer.work.weixin.qq.com/document/path/91770
    static let longestText = 2048

    /// What has become of an alarm.
    enum State: String, Encodable {
        case raised, lasting, cleared
    }

    /// All that is told, what is new first.
    private var alarms: [(state: State, alarm: Alarm)] {
        report.raised.map { (.raised, $0) } + report.lasting.map { (.lasting, $0) }
            + report.cleared.map { (.cleared, $0) }
    }

    /// For people.
    ///
    /// The first word is always the same: a robot of DingTalk can be told to listen for it.
    ///
    /// Every alarm has its line, cut where there is not room enough for all: what is told is named.
    var text: String {
        let head = "wxkeeper: cluster \(cluster), node \(node)"
        var rest = report.more == 0 ? "" : "\n… and \(report.more) more; see the status page"
        if (report.raised + report.lasting).contains(where: { $0.kind == .externalRotation }) {
            // Once for all apps, so that it is never cut.
            let advice = ExternalRotations.causes + Phrase(". ", "。") + ExternalRotations.deed
            rest += "\n\(advice.english).\n\(advice.chinese)。"
        }
        let room = (Self.longestText - head.utf8.count - rest.utf8.count) / max(1, alarms.count)
        let lines = alarms.map { state, alarm in
            Self.cut("\n\(state.rawValue): \(state == .cleared ? alarm.name : Self.line(alarm))", to: room)
        }
        return head + lines.joined() + rest
    }

    private static func line(_ alarm: Alarm) -> String {
        guard case .externalRotation(let rotations) = alarm.reason else { return alarm.sentence }
        return alarm.prefix + rotations.words.english
    }

    /// The beginning of a line, in whole characters.
    private static func cut(_ line: String, to bytes: Int) -> String {
        guard line.utf8.count > bytes else { return line }
        var short = line
        while short.utf8.count > bytes - "…".utf8.count { short.removeLast() }
        return short + "…"
    }

    /// The body for a receiver of this format.
    func body(in format: Webhook.Format) throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        switch format {
        case .json:
            let document = Document(
                cluster: cluster, node: node.rawValue, text: text,
                alarms: alarms.map { AlarmEntry($0.state, $0.alarm) },
                more: report.more)
            return try [UInt8](encoder.encode(document))
        case .wecom, .dingtalk:
            return try [UInt8](encoder.encode(RobotDocument(msgtype: "text", text: .init(content: text))))
        }
    }
}

/// For machines, and with `text` as the incoming webhooks of several chats want it.
private struct Document: Encodable {
    let cluster: String
    let node: String
    let text: String
    let alarms: [AlarmEntry]
    /// How many are told later.
    let more: Int
}

/// An alarm as JSON, for the webhook and, without a state, for `/status`.
struct AlarmEntry: Encodable {
    let state: AlarmMessage.State?
    let kind: String
    let appid: String?
    let errcode: Int?
    let summary: String

    init(_ state: AlarmMessage.State?, _ alarm: Alarm) {
        self.state = state
        kind = alarm.kind.rawValue
        appid = alarm.app?.rawValue
        errcode = alarm.errcode
        summary = state == .cleared ? alarm.name : alarm.sentence
    }
}

/// A text message for a robot of WeCom (https://developer.work.weixin.qq.com/document/path/91770) or of DingTalk
/// (https://open.dingtalk.com/document/robots/custom-robot-access): both take the same.
private struct RobotDocument: Encodable {
    let msgtype: String
    let text: Text

    struct Text: Encodable {
        let content: String
    }
}
