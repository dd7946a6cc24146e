import Basics
import KeeperCore
import KeeperMessages

/// Puts alarms into words for a chat, or into JSON for a program.
struct AlarmFormatter {
    /// The alarms of one message.
    struct Batch {
        let groups: [AlarmGroup]
        /// How many more alarms are due, but did not fit.
        var omittedCount = 0
    }

    /// The body of the format `json`.
    struct Document: Encodable {
        struct Entry: Encodable {
            let state: String
            let kind: String
            let severity: String
            let summary: String
            let advice: String?
            let appid: String?
            let name: String?
            let errcode: Int?
        }

        let cluster: String?
        let node: String
        let text: String
        let alarms: [Entry]
        /// How many alarms are not listed.
        let more: Int
    }

    /// WeCom's robots accept 2048.
    private static let maxTextBytes = 2000
    private static let maxAppsInHeadline = 5
    private static let maxEntriesPerGroup = 100

    let language: Language
    /// Nil for a single node.
    let cluster: String?
    let node: NodeName
    let apps: ConfiguredApps

    /// As many of the first groups as fit into one message, and at least one.
    func batch(from groups: [AlarmGroup]) -> Batch {
        var count = 1
        while count < groups.count, fits(groups.prefix(count + 1)) {
            count += 1
        }
        let omitted = groups.dropFirst(count).flatMap(\.alarms)
        return Batch(groups: Array(groups.prefix(count)), omittedCount: omitted.count)
    }

    /// The message for a chat; it is cut off if its only group is too long.
    func text(of batch: Batch) -> String {
        String(utf8: fullText(of: batch).utf8.prefix(Self.maxTextBytes))
    }

    func document(of batch: Batch) -> Document {
        let entries = batch.groups.flatMap { group in
            group.alarms.prefix(Self.maxEntriesPerGroup).map { entry(for: $0, in: group.state) }
        }
        let unlistedCount = batch.groups.flatMap(\.alarms).count - entries.count
        return Document(
            cluster: cluster,
            node: node.rawValue,
            text: text(of: batch),
            alarms: entries,
            more: batch.omittedCount + unlistedCount
        )
    }

    /// Leaves room for the last line to count any number of omitted alarms.
    private func fits(_ groups: ArraySlice<AlarmGroup>) -> Bool {
        let batch = Batch(groups: Array(groups), omittedCount: .max)
        return fullText(of: batch).utf8.count <= Self.maxTextBytes
    }

    private func fullText(of batch: Batch) -> String {
        let blankLine = Localized(verbatim: "")
        var lines = [Localized.alarmTitle(cluster: cluster, node: node)]

        for group in batch.groups where !isRedundant(group, among: batch.groups) {
            lines += [blankLine, headline(of: group)]
            if let advice = advice(for: group), !lines.contains(advice) {
                lines.append(advice)
            }
        }
        if batch.omittedCount > 0 {
            lines += [blankLine, .moreAlarms(count: batch.omittedCount)]
        }
        return lines.map { $0.text(in: language) }.joined(separator: "\n")
    }

    /// Whether the group is about failed calls for the very apps whose "no token" already gives that reason.
    private func isRedundant(_ group: AlarmGroup, among groups: [AlarmGroup]) -> Bool {
        guard group.representative.subject.kind == .failing else { return false }
        let noTokenGroups = groups.filter { $0.state == group.state && $0.representative.kind == .noToken }
        return noTokenGroups.contains { $0.credentialIDs == group.credentialIDs }
    }

    private func headline(of group: AlarmGroup) -> Localized {
        let message = group.representative.message
        let ids = group.credentialIDs
        let labels = ids.prefix(Self.maxAppsInHeadline).map { apps[$0.app]?.label ?? $0.description }
        let appList = ids.isEmpty ? nil : Localized.appList(labels, total: ids.count)

        return switch group.state {
        case .raised: .alarmRaised(message, apps: appList)
        case .lasting: .alarmLasting(message, apps: appList)
        case .cleared: .alarmCleared(message, apps: appList)
        }
    }

    private func advice(for group: AlarmGroup) -> Localized? {
        group.state == .cleared ? nil : Localized.whatToDo(about: group.representative.message)
    }

    private func entry(for alarm: Alarm, in state: AlarmGroup.State) -> Document.Entry {
        let message = alarm.message
        return Document.Entry(
            state: state.rawValue,
            kind: alarm.kind.rawValue,
            severity: message.severity.rawValue,
            summary: message.text(in: language),
            advice: message.advice(in: language),
            appid: alarm.credentialID?.description,
            name: alarm.credentialID.flatMap { apps[$0.app]?.name },
            errcode: message.errcode
        )
    }
}
