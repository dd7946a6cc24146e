import ArgumentParser
import Basics
import CallLog
import CurlClient
import FoundationEssentials
import Localization

struct CallsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "calls",
        abstract: Localized(
            en: "Show recent calls to WeChat and explain any failures.",
            zh: "查看最近的微信接口调用和失败原因。"
        ).translated
    )

    /// How many calls `--follow` asks for each second.
    private static let followLimit = 500

    @Argument(
        help: ArgumentHelp(
            en: "Search by WeChat request ID (rid), errcode, or part of a path, name or address.",
            zh: "按 rid、错误码，或路径、名称、来源地址中的关键字搜索。"
        )
    )
    var search: String?

    @Option(help: ArgumentHelp(en: "Show only this client's calls.", zh: "只显示该客户端的调用。"))
    var client: String?

    @Option(help: ArgumentHelp(en: "Show only this app's calls.", zh: "只显示该应用的调用。"))
    var appid: String?

    @Option(parsing: .unconditional, help: ArgumentHelp(en: "Show only calls with this errcode.", zh: "只显示该错误码。"))
    var errcode: Int?

    @Flag(help: ArgumentHelp(en: "Show only failed calls.", zh: "只显示失败的调用。"))
    var failed = false

    @Option(help: ArgumentHelp(en: "The number of calls to show, from 1 to 10000.", zh: "显示条数，1 到 10000。"))
    var limit = 20

    @Flag(name: .shortAndLong, help: ArgumentHelp(en: "Keep printing new calls as they arrive.", zh: "持续输出新的调用。"))
    var follow = false

    @OptionGroup var node: RemoteOptions

    func run() async throws {
        guard follow else { return try node.print(await get(limit: limit), describe: describe) }

        var known = try await fetch(limit: max(limit, Self.followLimit))
        try printOldestFirst(Array(known.prefix(max(limit, 0))))
        // After the first response, keep following even if the node restarts.
        while true {
            try await Task.sleep(for: .seconds(1))
            let latest: [CallsDocument.Call]
            do {
                latest = try await fetch(limit: Self.followLimit)
            } catch let error as CommandError {
                Terminal.error(error.message)
                continue
            }
            let newCalls = Self.calls(in: latest, butNotIn: known)
            if newCalls.count == Self.followLimit {
                Terminal.warn(TrafficPhrase.callsSkipped.translated)
            }
            try printOldestFirst(newCalls)
            known = latest
        }
    }

    private func get(limit: Int) async throws -> CurlResponse {
        let query: KeyValuePairs<String, String?> = [
            "search": search, "client": client, "appid": appid, "errcode": errcode?.description,
            "failed": failed.description, "limit": limit.description,
        ]
        return try await node.get("/calls", query: query)
    }

    private func fetch(limit: Int) async throws -> [CallsDocument.Call] {
        let document: CallsDocument = try node.body(of: await get(limit: limit))
        return document.calls
    }

    /// Returns the calls that are new since the previous poll.
    ///
    /// Comparing timestamps is not enough, because another node's calls may arrive late and two calls may be identical.
    private static func calls(
        in latest: [CallsDocument.Call],
        butNotIn known: [CallsDocument.Call]
    ) -> [CallsDocument.Call] {
        var unmatched = Dictionary(known.map { ($0, 1) }, uniquingKeysWith: +)
        return latest.filter { call in
            unmatched[call, default: 0] -= 1
            return unmatched[call, default: 0] < 0
        }
    }

    private func printOldestFirst(_ newestFirst: [CallsDocument.Call]) throws(CommandError) {
        guard !newestFirst.isEmpty else { return }
        let calls = Array(newestFirst.reversed())
        let json = calls.map { String(utf8: JSON.encode($0)) }
        try Terminal.print(node.output.json ? json.joined(separator: "\n") : text(of: calls, in: TextTable()))
    }

    private func describe(_ document: CallsDocument) -> String {
        guard !document.calls.isEmpty else { return TrafficPhrase.noCalls.translated }
        let table = text(of: document.calls, in: TextTable(columns: TrafficPhrase.callColumns))
        let explanations = document.explanations.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" }
        return ([table] + explanations).joined(separator: "\n\n")
    }

    private func text(of calls: [CallsDocument.Call], in table: TextTable) -> String {
        var table = table
        for call in calls {
            let date = Date(rfc3339: call.at)
            table.add(
                date?.localRFC3339 ?? call.at,
                call.node,
                call.client.orDash,
                call.appid.orDash,
                call.path,
                "\(call.status)",
                "\(call.errcode)",
                "\(call.ms)",
                call.error ?? call.rid ?? "-",
                call.address ?? "-"
            )
        }
        return table.text
    }
}

extension String {
    /// The string, or a dash if it is empty.
    ///
    /// Table cells use this so that scripts can split rows on whitespace.
    var orDash: String { isEmpty ? "-" : self }
}
