import ArgumentParser
import Basics
import FoundationEssentials
import Glibc
import KeeperCore
import KeeperMessages
import KeeperServer

struct Status: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Show what is wrong, the nodes and the tokens.", "查看当前故障、节点和 token 状态。")
    )

    @Argument(help: .text("Show only apps whose appid or name contains this.", "按 AppID 或名称筛选应用。"))
    var search: String?
    @Flag(help: .text("Update every second.", "每秒刷新一次。"))
    var watch = false
    @OptionGroup var node: NodeOptions

    func run() async throws {
        try await show()
        while watch {
            try await Task.sleep(for: .seconds(1))
            do { try await show() } catch let error as CommandError { Console.error(error.message) }
        }
    }

    private func show() async throws {
        let response = try await node.send("/status", query: ["search": search])
        let clearScreen = "\u{1B}[H\u{1B}[J"
        if watch, !node.output.json, isatty(STDOUT_FILENO) == 1 { Console.write(clearScreen, to: STDOUT_FILENO) }
        try node.print(response) { (status: StatusDocument) in
            let concerns = status.concerns.isEmpty ? [status.summary] : status.concerns.map(describe)
            return (concerns + [nodes(of: status), apps(of: status)]).joined(separator: "\n\n")
        }
    }

    private func describe(_ concern: StatusDocument.Concern) -> String {
        var lines = [
            (concern.level == .bad ? localized("PROBLEM: ", "故障：") : localized("Warning: ", "注意：")) + concern.summary
        ]
        var apps = concern.apps.map { label($0.appid, name: $0.name) }
        if concern.appCount > apps.count { apps.append("+\(concern.appCount - apps.count)") }
        if !apps.isEmpty { lines.append(localized("Apps: ", "应用：") + apps.joined(separator: ", ")) }
        if let advice = concern.advice { lines.append(localized("What to do: ", "处理方法：") + advice) }
        return lines.joined(separator: "\n  ")
    }

    private func nodes(of status: StatusDocument) -> String {
        let present = status.nodes.map { [$0.name, $0.leader ? "leader" : "follower", $0.address] }
        let missing = status.nodesMissing.map { [$0.name, localized("missing", "失联"), $0.address] }
        return Console.table([header("NODE|ROLE|ADDRESS", "节点|角色|地址")] + present + missing)
    }

    private func apps(of status: StatusDocument) -> String {
        func time(_ seconds: Int64?) -> String {
            seconds.map { Duration.seconds($0).text(in: language) } ?? "-"
        }
        let rows = status.apps.map { app in
            let state =
                switch app.state {
                case .well: localized("ok", "正常")
                case .uncertain: localized("in doubt", "待确认")
                case .failing: localized("renewal failed", "刷新失败")
                case .missing: localized("missing", "不可用")
                }
            return [
                label(app.appid, name: app.name), app.line, state, time(app.secondsLeft),
                time(app.nextAttemptSeconds),
            ]
        }
        let table = Console.table([header("APP|API|STATE|EXPIRES IN|NEXT CALL", "应用|接口|状态|剩余有效期|距下次调用")] + rows)
        let more = status.listing.found - rows.count
        return more > 0 ? table + localized("\n… and \(more) more", "\n……还有 \(more) 项") : table
    }
}

struct History: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Show changes of leader and of tokens.", "查看 leader 切换和 token 刷新记录。")
    )

    @Argument(help: .text("Show only this app's tokens.", "只显示该应用的 token 记录。"))
    var appid: String?
    @Option(help: .text("Entries of each kind, 1 to 2000.", "每类记录的条数，1 到 2000。"))
    var limit = 20
    @OptionGroup var node: NodeOptions

    func run() async throws {
        let response = try await node.send("/history", query: ["appid": appid, "limit": "\(limit)"])
        try node.print(response) { (history: HistoryDocument) in
            let rows = (history.terms + history.rotations).sorted { $0.atMs > $1.atMs }.map { entry in
                let date = Date(timeIntervalSince1970: Double(entry.atMs / 1000))
                let time = date.rfc3339(utcOffset: date.localUTCOffset, withMilliseconds: false)
                let event = entry.summary + (entry.reason.map { localized(" (\($0))", "（\($0)）") } ?? "")
                return [time, entry.node, label(entry.appid ?? "-", name: entry.name), entry.client ?? "-", event]
            }
            return Console.table([header("TIME|NODE|APP|CLIENT|EVENT", "时间|节点|应用|客户端|事件")] + rows)
        }
    }
}

private func header(_ english: String, _ chinese: String) -> [String] {
    localized(english, chinese).split(separator: "|").map(String.init)
}

private func label(_ appid: String, name: String?) -> String { name.map { "\($0) (\(appid))" } ?? appid }
