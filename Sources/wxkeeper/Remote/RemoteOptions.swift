import ArgumentParser
import Basics
import CurlClient
import KeeperConfiguration
import Localization

/// Options for reaching a running node over HTTP.
///
/// The key is never passed as an argument, because other users could see it.
struct RemoteOptions: ParsableArguments {
    private static let getTimeout = Duration.seconds(10)
    /// Allows time for the node to wait for a leader and then for WeChat.
    private static let changeTimeout = Duration.seconds(70)

    @Option(
        help: ArgumentHelp(
            en: "The URL of any node in the cluster. You can also set WXKEEPER_URL.",
            zh: "任一节点的 URL，也可以设置 WXKEEPER_URL。"
        )
    )
    var url = ProcessEnvironment.value(of: "WXKEEPER_URL") ?? "http://\(NodeSettings.defaultListen)"

    @Option(
        help: ArgumentHelp(
            en: "A file containing the client key. You can also set WXKEEPER_KEY.",
            zh: "客户端密钥文件，也可以设置 WXKEEPER_KEY。"
        )
    )
    var keyFile: String?

    @Option(help: ArgumentHelp(en: "The CA file used to verify the node.", zh: "签发节点证书的 CA 文件。"))
    var caFile: String?

    @OptionGroup var output: OutputOption

    /// Sends a GET request, omitting parameters that are nil.
    ///
    /// `wait` is how long the node may hold the request as a long poll.
    func get(
        _ path: String,
        query: KeyValuePairs<String, String?> = [:],
        needsKey: Bool = true,
        waiting wait: Duration = .zero
    ) async throws -> CurlResponse {
        let node = try nodeURL()
        var parameters: [(name: String, value: String)] = []
        for case (let name, let value?) in query {
            parameters.append((name, value))
        }

        let request = CurlRequest(
            node.appending(path: path, query: parameters),
            headers: try headers(for: node, path: path, needsKey: needsKey),
            caFile: caFile
        )
        return try await send(request, to: node, timeout: Self.getTimeout + wait)
    }

    /// Posts a JSON object.
    func post(_ path: String, body: [String: String] = [:]) async throws -> CurlResponse {
        try await change("POST", path, body: JSON.encode(body))
    }

    /// Sends a mutating request with a JSON body.
    ///
    /// The request is never retried.
    func change(
        _ method: String,
        _ path: String,
        query: [(name: String, value: String)] = [],
        body: [UInt8] = [],
        adding extraHeaders: [String: String] = [:]
    ) async throws -> CurlResponse {
        let node = try nodeURL()
        let headers = try headers(for: node, path: path, needsKey: true)
        let request = CurlRequest(
            node.appending(path: path, query: query),
            method: method,
            headers: headers.merging(extraHeaders) { _, extra in extra },
            body: body,
            caFile: caFile
        )
        return try await send(request, to: node, timeout: Self.changeTimeout)
    }

    /// Prints the response body, formatted by `describe` unless `--json` is set.
    ///
    /// - Throws: The node's error, or an error saying that the response did not come from a node.
    func print<Body: Decodable>(_ response: CurlResponse, describe: (Body) -> String) throws(CommandError) {
        let body: Body = try body(of: response)
        try Terminal.print(output.json ? response.text.trimmed : describe(body))
    }

    /// Decodes the response body.
    ///
    /// - Throws: The same errors as `print`.
    func body<Body: Decodable>(of response: CurlResponse) throws(CommandError) -> Body {
        guard response.status == 200, let body = try? JSON.decode(Body.self, from: response.body, snakeCase: true)
        else { throw error(in: response) }
        return body
    }

    private func error(in response: CurlResponse) -> CommandError {
        struct ErrorBody: Decodable {
            let errmsg: String
        }

        let body = try? JSON.decode(ErrorBody.self, from: response.body)
        let reason = body?.errmsg ?? RemotePhrase.unexpectedResponse.translated
        return CommandError(.failed, translated: "HTTP \(response.status): \(reason)")
    }

    private func nodeURL() throws(CommandError) -> HTTPURL {
        do {
            return try HTTPURL(url)
        } catch {
            throw CommandError(.usage, translated: "--url: \(error)")
        }
    }

    private func headers(for node: HTTPURL, path: String, needsKey: Bool) throws(CommandError) -> [String: String] {
        var headers = ["Accept-Language": Language.user.rawValue, "Content-Type": "application/json"]
        if needsKey {
            headers["Authorization"] = "Bearer \(try key(for: node, path: path).reveal())"
        }
        return headers
    }

    private func key(for node: HTTPURL, path: String) throws(CommandError) -> Secret {
        if let keyFile {
            return try Secret(file: keyFile, source: "--key-file")
        }
        if let key = ProcessEnvironment.value(of: "WXKEEPER_KEY") {
            return try Secret(word: key.trimmed, source: "WXKEEPER_KEY")
        }

        // Use the locally generated key only for loopback addresses, so that it never leaves this machine.
        let defaultStateDirectory = NodeSettings.defaultState(ProcessEnvironment.variables)
        let stateDirectory = ProcessEnvironment.value(of: "WXKEEPER_STATE") ?? defaultStateDirectory
        let defaultKey = DefaultKey(path.hasPrefix("/admin/") ? .admin : .programs, stateDirectory: stateDirectory)
        guard node.address.isLoopback, let key = try defaultKey.load() else {
            throw CommandError(.usage, RemotePhrase.noKey)
        }
        return key
    }

    private func send(_ request: CurlRequest, to node: HTTPURL, timeout: Duration) async throws -> CurlResponse {
        do {
            return try await CurlClient.shared.send(request, timeout: timeout)
        } catch {
            throw CommandError(.unreachable, RemotePhrase.unreachable(url: "\(node)", reason: "\(error)"))
        }
    }
}

extension ArgumentHelp {
    static var optionalAppID: ArgumentHelp {
        ArgumentHelp(en: "The appid. Optional if the key has access to only one app.", zh: "应用的 appid，密钥只对应一个应用时可以省略。")
    }
}
