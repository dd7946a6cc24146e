import ArgumentParser
import Basics
import CurlClient
import KeeperConfiguration
import Localization

/// Options for reaching a running node over HTTP.
///
/// The key is never passed as an argument, because other users could see it. Paths must be percent-encoded.
struct RemoteOptions: ParsableArguments {
    /// A response, and the request that produced it, including its key.
    struct Exchange {
        let request: CurlRequest
        let response: CurlResponse
    }

    /// A node, and the keys to try there, in order.
    private struct Target {
        let url: HTTPURL
        let keys: [Secret]
    }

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

    @Option(
        help: ArgumentHelp(
            en: "The CA file used to verify the node. You can also set WXKEEPER_CA_FILE.",
            zh: "签发节点证书的 CA 文件，也可以设置 WXKEEPER_CA_FILE。"
        )
    )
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
        try await exchange(path, query: query, needsKey: needsKey, waiting: wait).response
    }

    /// Like `get`, but also returns the request, for a command that repeats it with a client of its own.
    func exchange(
        _ path: String,
        query: KeyValuePairs<String, String?> = [:],
        needsKey: Bool = true,
        waiting wait: Duration = .zero
    ) async throws -> Exchange {
        var parameters: [(name: String, value: String)] = []
        for case (let name, let value?) in query {
            parameters.append((name, value))
        }

        let target = needsKey ? try await targetWithKeys() : Target(url: try nodeURL(), keys: [])
        var request = CurlRequest(target.url.appending(encodedPath: path, query: parameters), headers: headers)
        request.caFile = trustedCAFile
        // Without a key, we have not checked who is listening, so a later request with a key must not follow this one.
        request.sharesConnection = needsKey
        return try await send(request, to: target, timeout: Self.getTimeout + wait)
    }

    /// Prepares the request of an `Exchange` to be sent again.
    ///
    /// A generated key is left out while its node is down, because any user could be listening on the port.
    func repeating(_ request: CurlRequest) -> CurlRequest {
        let usesGeneratedKey = keyFile == nil && ProcessEnvironment.value(of: "WXKEEPER_KEY") == nil
        guard usesGeneratedKey else { return request }
        let node = LocalNode(stateDirectory: stateDirectory)
        if let url = try? nodeURL(), node?.trustedURL(for: url) != nil { return request }

        var request = request
        request.headers["Authorization"] = nil
        // That user could keep the connection open until the node is back.
        request.sharesConnection = false
        return request
    }

    /// Posts a JSON object.
    func post(_ path: String, body: [String: String] = [:]) async throws -> CurlResponse {
        try await change("POST", path, body: JSON.encode(body))
    }

    /// Sends a mutating request with a JSON body.
    ///
    /// The request is repeated only with another key, if the node rejects the first.
    func change(
        _ method: String,
        _ path: String,
        query: [(name: String, value: String)] = [],
        body: [UInt8] = [],
        adding extraHeaders: [String: String] = [:]
    ) async throws -> CurlResponse {
        let target = try await targetWithKeys()
        let request = CurlRequest(
            target.url.appending(encodedPath: path, query: query),
            method: method,
            headers: headers.merging(extraHeaders) { _, extra in extra },
            body: body,
            caFile: trustedCAFile
        )
        return try await send(request, to: target, timeout: Self.changeTimeout).response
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

    /// Describes a response that is not the expected one.
    func error(in response: CurlResponse) -> CommandError {
        struct ErrorBody: Decodable {
            let errmsg: String
        }

        if response.isBalancerError {
            return CommandError(.unreachable, RemotePhrase.noNodeBehindBalancer(status: response.status))
        }
        let body = try? JSON.decode(ErrorBody.self, from: response.body)
        let reason = body?.errmsg ?? RemotePhrase.unexpectedResponse.translated
        var error = CommandError(.failed, translated: "HTTP \(response.status): \(reason)")
        error.response = (response.status, response.body)
        return error
    }

    private func nodeURL() throws(CommandError) -> HTTPURL {
        do {
            return try HTTPURL(url)
        } catch {
            let cause = ForeignSyntax(inValue: url)?.text(in: .user) ?? "\(error)"
            throw CommandError(.usage, translated: "--url: \(cause)")
        }
    }

    private var trustedCAFile: String? { caFile ?? ProcessEnvironment.value(of: "WXKEEPER_CA_FILE") }

    private var stateDirectory: String {
        ProcessEnvironment.value(of: "WXKEEPER_STATE") ?? NodeSettings.defaultState(ProcessEnvironment.variables)
    }

    private var headers: [String: String] {
        ["Accept-Language": Language.user.rawValue, "Content-Type": "application/json"]
    }

    /// Uses the key that the user specified, or else the generated keys if the URL leads to their own node.
    private func targetWithKeys() async throws -> Target {
        let url = try nodeURL()
        if let keyFile {
            let key = try Secret(file: keyFile, source: "--key-file", adviceIfEmpty: CommandPhrase.replaceLostKey)
            return Target(url: url, keys: [key])
        }
        if let key = ProcessEnvironment.value(of: "WXKEEPER_KEY") {
            return Target(url: url, keys: [try Secret(word: key, source: "WXKEEPER_KEY")])
        }

        let holders: [DefaultKey.Holder] = [.admin, .programs]
        let keys = try holders.compactMap { try DefaultKey($0, stateDirectory: stateDirectory).load() }
        guard !keys.isEmpty else { throw CommandError(.usage, RemotePhrase.noKey) }

        if let trusted = LocalNode(stateDirectory: stateDirectory)?.trustedURL(for: url) {
            return Target(url: trusted, keys: keys)
        }
        if url.address.isLoopback {
            // If the node is simply not running, report that it is unreachable.
            _ = try await get("/livez", needsKey: false)
        }
        throw CommandError(.usage, RemotePhrase.notLocalNode(url: "\(url)", stateDirectory: stateDirectory))
    }

    private func send(_ request: CurlRequest, to target: Target, timeout: Duration) async throws -> Exchange {
        var request = request
        var untriedKeys = target.keys[...]
        while true {
            request.headers["Authorization"] = untriedKeys.popFirst().map { "Bearer \($0.reveal())" }
            let response = try await sendOnce(request, to: target.url, timeout: timeout)
            if response.status != 401 || untriedKeys.isEmpty { return Exchange(request: request, response: response) }
        }
    }

    private func sendOnce(_ request: CurlRequest, to node: HTTPURL, timeout: Duration) async throws -> CurlResponse {
        do {
            return try await CurlClient.shared.send(request, timeout: timeout)
        } catch {
            if error.cause == .tls {
                throw CommandError(.unreachable, RemotePhrase.tlsFailed(url: "\(node)", reason: "\(error)"))
            }
            if error.wasSent {
                throw CommandError(.unreachable, RemotePhrase.noResponse(url: "\(node)", reason: "\(error)"))
            }
            throw CommandError(.unreachable, RemotePhrase.unreachable(url: "\(node)", reason: "\(error)"))
        }
    }
}

extension CurlResponse {
    /// Whether a load balancer sent this because no node responded.
    var isBalancerError: Bool {
        (502...504).contains(status) && JSON.Object(body) == nil && header("X-Wxkeeper-Node") == nil
    }
}

extension ArgumentHelp {
    static var optionalAppID: ArgumentHelp {
        ArgumentHelp(en: "The appid. Optional if the key has access to only one app.", zh: "应用的 appid，密钥只对应一个应用时可以省略。")
    }
}
