import ArgumentParser
import Basics
import FoundationEssentials
import KeeperStore
import Localization
import TokenAPI

struct HistoryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "history",
        abstract: Localized(
            en: "Show leader changes, token rotations, and changes to apps and clients.",
            zh: "查看 leader 切换、token 刷新以及应用和客户端的变更记录。"
        ).translated
    )

    private static let maxLimit = HistoryList.rotations.capacity

    @Argument(help: ArgumentHelp(en: "Show only this app's token history.", zh: "只显示该应用的 token 记录。"))
    var appid: String?

    @Option(
        help: ArgumentHelp(
            en: "The maximum number of entries per category, from 1 to \(maxLimit).",
            zh: "每类记录的条数，1 到 \(maxLimit)。"
        )
    )
    var limit = 20

    @OptionGroup var node: RemoteOptions

    func run() async throws {
        let response = try await node.get("/history", query: ["appid": appid, "limit": "\(limit)"])
        try node.print(response, describe: describe)
    }

    private func describe(_ history: HistoryDocument) -> String {
        let newestFirst = (history.terms + history.rotations + history.changes).sorted { $0.atMs > $1.atMs }

        var table = TextTable(columns: RemotePhrase.historyColumns)
        for entry in newestFirst {
            let date = Date(unixMilliseconds: Int(entry.atMs))
            table.add(
                date.localRFC3339,
                entry.node,
                appLabel(appid: entry.appid ?? "-", name: entry.name),
                entry.client ?? "-",
                RemotePhrase.historyEvent(entry.summary, reason: entry.reason).translated
            )
        }
        return table.text
    }
}
