import ArgumentParser
import Basics
import CurlClient
import KeeperConfiguration
import KeeperCore
import KeeperMessages

/// How a command reaches a running node; the key is never an argument, which other users could see.
struct NodeOptions: ParsableArguments {
    @Option(help: .text("The URL of any node; also WXKEEPER_URL.", "任一节点的 URL，也可以设置 WXKEEPER_URL。"))
    var url = variable("WXKEEPER_URL") ?? "http://127.0.0.1:2130"
    @Option(help: .text("The file with the client key; or set WXKEEPER_KEY.", "客户端密钥文件，也可以设置 WXKEEPER_KEY。"))
    var keyFile: String?
    @Option(help: .text("The CA that signed the node's certificate.", "签发节点证书的 CA 文件。"))
    var caFile: String?
    @OptionGroup var output: OutputOption

    /// Sends a GET, or a POST if there is a `body`; nil parameters are left out.
    func send(
        _ path: String,
        query: [String: String?] = [:],
        body: [String: String]? = nil,
        needsKey: Bool = true
    ) async throws -> CurlResponse {
        let node: HTTPURL
        do { node = try HTTPURL(url) } catch { throw CommandError(.usage, "--url: \(error)") }
        var headers = ["Accept-Language": language.rawValue, "Content-Type": "application/json"]
        if needsKey { headers["Authorization"] = "Bearer \(try key(for: node).reveal())" }
        let request = CurlRequest(
            node.appending(path: path, query: query.compactMapValues(\.self).map { ($0, $1) }),
            method: body == nil ? "GET" : "POST",
            headers: headers,
            body: body.map { JSON.encode($0) } ?? [],
            caFile: caFile
        )
        do {
            return try await CurlClient.shared.send(request, timeout: .seconds(body == nil ? 10 : 70))
        } catch {
            throw CommandError(
                .unreachable,
                "cannot reach \(node): \(error); start the node, or correct --url",
                "无法连接 \(node)：\(error)；请确认节点已启动、--url 正确"
            )
        }
    }

    /// Prints the response as it is with `--json`, or else as `describe` words it; throws the node's error.
    func print<Body: Decodable>(_ response: CurlResponse, describe: (Body) -> String?) throws {
        if response.status == 200, let body = try? JSON.decode(Body.self, from: response.body, snakeCase: true),
            let text = describe(body)
        {
            return try Console.print(output.json ? response.text.trimmed : text)
        }
        let reason = (try? JSON.decode(Reply.self, from: response.body))?.errmsg
        let fallback = localized("unexpected response; is --url a wxkeeper node?", "无法识别的响应，请确认 --url 指向 wxkeeper 节点")
        throw CommandError(.failed, "HTTP \(response.status): \(reason ?? fallback)")
    }

    private func key(for node: HTTPURL) throws -> Secret {
        if let keyFile { return try Secret(file: keyFile, source: "--key-file") }
        if let key = variable("WXKEEPER_KEY") { return try Secret(word: key.trimmed, source: "WXKEEPER_KEY") }
        let own = DefaultKey(state: variable("WXKEEPER_STATE") ?? NodeSettings.defaultState(environment))
        if node.address.isLoopback, own.exists { return try own.load() }
        throw CommandError(
            .usage,
            "no client key: use --key-file or set WXKEEPER_KEY",
            "缺少客户端密钥：请使用 --key-file 或设置 WXKEEPER_KEY"
        )
    }
}

/// The fields of the node's short responses that the commands show.
private struct Reply: Decodable {
    var accessToken, ticket, leader, errmsg: String?
    var expiresIn, tookMs: Int?
    var refreshed, stillValid: Bool?
}

extension ArgumentHelp {
    fileprivate static var appid: Self { .text("Optional if the key is for one app.", "密钥只对应一个应用时可以省略。") }
}

struct GetToken: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "token",
        abstract: localized("Print an app's access token.", "输出应用的 access_token。")
    )

    @Argument(help: .appid) var appid: String?
    @OptionGroup var node: NodeOptions

    func run() async throws {
        try node.print(await node.send("/token", query: ["appid": appid]), describe: \Reply.accessToken)
    }
}

struct GetTicket: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ticket",
        abstract: localized("Print an app's ticket.", "输出应用的 ticket。")
    )

    @Argument(help: .appid) var appid: String?
    @Option(help: "jsapi, wx_card, agent_config") var type = "jsapi"
    @OptionGroup var node: NodeOptions

    func run() async throws {
        try node.print(await node.send("/ticket", query: ["appid": appid, "type": type]), describe: \Reply.ticket)
    }
}

struct Refresh: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Fetch a new token from WeChat now.", "立即向微信获取新的 token。")
    )

    @Argument var appid: String
    @Option(
        help: .text(
            "Only report the token in this file (- for standard input) as refused by WeChat.",
            "只上报被微信拒绝的 token，从该文件读取（- 表示标准输入）。",
            value: "file"
        )
    )
    var stale: String?
    @OptionGroup var node: NodeOptions

    func run() async throws {
        var body = ["appid": appid]
        body["access_token"] = try stale.map { try Secret(file: $0, source: "--stale").reveal() }
        let response = try await node.send(stale == nil ? "/operate/refresh" : "/token/refresh", body: body)
        try node.print(response) { (reply: Reply) in
            // An order always reaches WeChat, but WeCom returns the current token until it expires.
            let isSameToken = stale == nil || reply.accessToken == body["access_token"]
            let outcome =
                switch (reply.refreshed, reply.stillValid) {
                case (true, _): localized("Fetched a new token", "已获取新 token")
                case (_, true): localized("WeChat still accepts the token", "当前 token 仍然有效")
                case _ where isSameToken: localized("WeChat returned the same token", "微信返回的仍是原来的 token")
                default: localized("There is already a newer token", "已经有更新的 token")
                }
            return reply.expiresIn.map { outcome + localized("; it expires in \($0) s.", "，\($0) 秒后过期。") }
        }
    }
}

struct StepDown: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Make the leader hand over to another node.", "把 leader 切换到其他节点。")
    )

    @OptionGroup var node: NodeOptions

    func run() async throws {
        try node.print(await node.send("/operate/step-down", body: [:])) { (reply: Reply) in
            guard let leader = reply.leader, let took = reply.tookMs else { return nil }
            return localized("Node \(leader) took over in \(took) ms.", "节点 \(leader) 已接管，用时 \(took) 毫秒。")
        }
    }
}

struct Health: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Exit with 0 if a node is ready; needs no key.", "节点就绪时返回 0，不需要密钥。")
    )

    @Flag(help: .text("Only check that it is not stuck; use this to decide on restarts.", "只检查节点是否卡死，用于判断是否需要重启。"))
    var live = false
    @OptionGroup var node: NodeOptions

    func run() async throws {
        let response = try await node.send(live ? "/livez" : "/health", needsKey: false)
        try Console.print(response.text.trimmed)
        guard response.status == 200 else { throw ExitCode.failure }
    }
}
