import ArgumentParser
import Basics
import FoundationEssentials
import KeeperNode
import KeeperRegistry
import Localization
import TokenAPI

struct HistoryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "history",
        abstract: Localized(
            en: "Show leader changes, token rotations, and who changed what.",
            zh: "查看 leader 切换、token 刷新和操作记录。"
        ).translated
    )

    private static let defaultLimit = 20
    private static let maxLimit = Registry.maxAuditedChanges

    @Argument(help: ArgumentHelp(en: "Show only this app's tokens and changes.", zh: "只显示该应用的 token 记录和变更。"))
    var appid: String?

    @Option(
        help: ArgumentHelp(en: "Show only what this client did, and the changes to it.", zh: "只显示该客户端的操作，以及对它的变更。")
    )
    var client: String?

    @Option(
        help: ArgumentHelp(
            en: "Show only newer entries: \(RemotePhrase.sinceRule).",
            zh: "只显示此后的记录：\(RemotePhrase.sinceRule)。"
        )
    )
    var since: String?

    @Option(
        help: ArgumentHelp(
            en: """
                The maximum number of entries per category, from 1 to \(maxLimit). The default is \(defaultLimit), or \
                all with --client or --since.
                """,
            zh: "每类记录的条数，1 到 \(maxLimit)。默认 \(defaultLimit) 条；带 --client 或 --since 时显示全部。"
        )
    )
    var limit: Int?

    @OptionGroup var node: RemoteOptions

    func run() async throws {
        let limit = limit ?? (client == nil && since == nil ? Self.defaultLimit : Self.maxLimit)
        let query: KeyValuePairs<String, String?> = [
            "appid": appid, "client": client, "since": try start(at: .now)?.rfc3339(), "limit": "\(limit)",
        ]
        let response = try await node.get("/history", query: query)
        try node.print(response, describe: describe)

        let history: HistoryDocument = try node.body(of: response)
        if let error = history.error { throw CommandError(.failed, translated: error) }
    }

    /// Parses `--since`.
    ///
    /// A day begins at midnight in the time zone that the table uses.
    private func start(at now: Date) throws(CommandError) -> Date? {
        guard let since else { return nil }
        if let duration = Duration(text: since) { return now - duration.inSeconds }
        if since.hasSuffix("d"), let days = UInt16(since.dropLast()) { return now - Double(days) * 86_400 }
        if let day = Date(day: since) { return day - Double(day.localUTCOffset) }
        if let time = Date(rfc3339: since) { return time }
        let rule = Localized(en: "use \(RemotePhrase.sinceRule)", zh: "请填写\(RemotePhrase.sinceRule)")
        throw CommandError(.usage, CommandPhrase.invalidValue(in: "--since", rule))
    }

    private func describe(_ history: HistoryDocument) -> String {
        let entries = history.terms + history.rotations + history.changes + history.logins

        var table = TextTable(columns: RemotePhrase.historyColumns)
        for entry in entries.sorted(by: { $0.atMs > $1.atMs }) {
            let date = Date(unixMilliseconds: Int(entry.atMs))
            let details = entry.reason ?? entry.settings?.text(in: .user)
            table.add(
                date.localRFC3339,
                entry.node,
                appLabel(appid: entry.appid ?? "-", name: entry.name),
                entry.client ?? "-",
                entry.address ?? "-",
                RemotePhrase.historyEvent(entry.summary, reason: details).translated
            )
        }
        return table.text
    }
}
