import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperSupport
import Logging
import NIOCore
import Synchronization
import WeChatClient

/// WeChat's API through this node: the caller shows a pass or its key, and we put the token in its place.
///
/// A call is repeated only if WeChat refused the token, with a different one, and once. If it may have reached WeChat and
/// no answer came, the caller gets 504 and never -1, which SDKs would repeat.
extension KeeperServer {
    /// Passes the request on; nil if it is not meant for WeChat.
    func gateway(_ request: Request, _ context: ServerContext) async throws -> Response? {
        var context = context
        do throws(Failure) {
            guard let (client, passApp) = try caller(of: request, context) else { return nil }
            context.client = client
            connections.noteKey(on: context.channel)
            try admit(client, .calls)
            let call = try Call(request, client, passApp: passApp, context)
            let slot = try Gateway.Slot(gatewayState, client: client.id)
            context.acceptBody()
            let (response, rest) = try await forward(call, Upload(request.body, length: call.length), context)
            return Response(relaying: response, rest, holding: slot, on: context.channel.eventLoop)
        } catch {
            // Each refused call of a client gets a line, until they are so many that they would fill the log.
            let client = error.trouble["client"].flatMap { context.access.client(id: $0.text(in: .english)) }
            let isLogged =
                error.status == .forbidden && client.map { limiter.wait(for: $0, .loggedRefusals) == nil } == true
            note(error, from: context.address, everyTime: isLogged)
            return (error.status == .gatewayTimeout ? error : error.inWeChatStyle).response(in: context.language)
        }
    }

    /// The client, and the app if it came with a pass.
    private func caller(of request: Request, _ context: ServerContext) throws(Failure) -> (Client, App?)? {
        let path = request.uri.path.utf8.drop { $0 == UInt8(ascii: "/") }
        guard !Route.ownPrefixes.contains(where: { path.starts(with: $0.utf8.dropFirst()) }) else { return nil }
        guard let credential = context.query["access_token"] else {
            let client: Client
            do { client = try context.authenticate(request) } catch {
                if error.trouble.code == "address-not-allowed", path.contains(UInt8(ascii: "/")) { throw error }
                // SDKs send these with a secret instead of a token, and a key would not help.
                guard let prefix = Call.neverPassedOn.first(where: { path.starts(with: $0.utf8.dropFirst()) }) else {
                    return nil
                }
                throw Failure(.forbidden, Trouble("gateway.never", ["path": .text(prefix)]))
            }
            // All of WeChat's paths have two parts or more; `/tokn` deserves our own 404.
            let isCall = client.can(.call) ? path.contains(UInt8(ascii: "/")) : path.starts(with: "cgi-bin/".utf8)
            return isCall ? (client, nil) : nil
        }
        return try caller(showing: credential, context)
    }

    /// The client whose key or pass stands in place of a token, and the app of the pass.
    func caller(showing credential: String, _ context: ServerContext) throws(Failure) -> (Client, App?) {
        if let client = context.access.client(key: credential) {
            try context.checkAddress(of: client)
            return (client, nil)
        }
        let (app, client) = try holder(ofPass: credential, context)
        return (client, app)
    }

    private func forward(
        _ call: Call, _ upload: Upload, _ context: ServerContext
    ) async throws(Failure) -> (CurlResponse, CurlStream) {
        defer { if upload.hasDiskFailed { warn(Trouble("gateway.no-spool", ["folder": .text(Upload.folder)])) } }
        let used = try await credential(for: call)
        let first = try await send(call, upload, with: used.token)
        guard first.reply?.refusesToken == true, let token = await replacement(for: used, call, context),
            upload.isRepeatable, context.channel.isActive
        else { return (first.response, first.rest) }
        upload.rewind()
        let second = try await send(call, upload, with: token)
        return (second.response, second.rest)
    }

    private func credential(for call: Call) async throws(Failure) -> Credential {
        // A token that is missing without a reason is being fetched right now.
        for _ in 0..<100 {
            guard case .missing(nil, _) = provider.read(call.app.id) else { break }
            try? await Task.sleep(for: .milliseconds(50))
        }
        do { return try reading(call.app.id).credential } catch {
            gatewayState.count(call, as: "not-sent")
            throw Failure(.serviceUnavailable, error.trouble, retryAfter: error.retryAfter)
        }
    }

    /// Reports a refused token as any caller would; nil unless there is a different one afterwards.
    private func replacement(for refused: Credential, _ call: Call, _ context: ServerContext) async -> Token? {
        func newer() -> Token? {
            (try? reading(call.app.id).credential.token).flatMap { $0 == refused.token ? nil : $0 }
        }
        // Not counted against `limits.reports`: the refusal is WeChat's, and the leader asks once for all.
        if newer() == nil {
            _ = try? await refresh(call.app.id, .report(refused.fingerprint), context)
        }
        return newer()
    }

    /// Sends the call once, and reads enough of the response to recognise an error.
    private func send(
        _ call: Call, _ upload: Upload, with token: Token
    ) async throws(Failure) -> (response: CurlResponse, rest: CurlStream, reply: WeChatReply?) {
        let (gateway, peekSize) = (gatewayState, 64 << 10)
        func nextChunk(wasSent: Bool) async throws(CurlError) -> [UInt8] {
            if let chunk = await upload.next() { return chunk }
            throw CurlError(.cancelled, "the request's body is incomplete", wasSent: wasSent)
        }
        do throws(CurlError) {
            let start = try await nextChunk(wasSent: false)
            let (response, rest) = try await gateway.route.call(
                for: call.app, with: gateway.curl, before: .now + .seconds(600), isRelayed: true
            ) {
                call.request(to: $0, token: token, body: start, remainder: upload.remainder)
            } finish: { stream throws(CurlError) in
                while upload.remainder != .nothing {
                    let chunk = try await nextChunk(wasSent: true)
                    guard await stream.write(chunk, isLast: upload.remainder == .nothing) else { break }
                }
                return try await stream.read(atLeast: peekSize)
            }
            let reply = response.body.count <= peekSize ? WeChatReply(response) : nil
            gateway.count(call, as: response.status < 300 ? "\(reply?.errcode ?? 0)" : "http-\(response.status)")
            if let reply, reply.refusesAddress || reply.errcode == 0 {
                let trouble = reply.errcode == 0 ? nil : reply.refusal(for: call.app, token: token).trouble
                provider.noteAddressRefusal(trouble, app: call.app.id)
            }
            return (response.masking(token), rest, reply)
        } catch {
            gateway.count(call, as: error.wasSent ? "no-answer" : "not-sent")
            let trouble = error.wasSent ? Trouble("gateway.no-answer", ["detail": "\(error)"]) : error.trouble
            if error.cause != .cancelled {
                let (client, app) = (call.client.id, call.app)
                warn(
                    trouble,
                    ["client": "\(client)", "app.id": "\(app.id)", "app.name": "\(app.name)", "path": "\(call.path)"])
            }
            throw Failure(error.wasSent ? .gatewayTimeout : .serviceUnavailable, trouble)
        }
    }
}

/// A request that may go to WeChat; its path is rebuilt from plain words, so WeChat reads what we have checked.
private struct Call {
    /// Prefixes, in lower case, of paths that take a secret or reset quotas, or that issue or reveal a credential.
    static let neverPassedOn = [
        "/sns/", "/cgi-bin/component/", "/cgi-bin/service/", "/cgi-bin/clear_quota", "/cgi-bin/openapi/quota/clear",
        "/cgi-bin/token", "/cgi-bin/stable_token", "/cgi-bin/gettoken", "/cgi-bin/corpgroup/corp/gettoken",
        "/cgi-bin/ticket/", "/cgi-bin/get_jsapi_ticket",
        "/cgi-bin/openapi/rid/",  // Shows the URL of an earlier request, token included.
    ]
    /// Not `Accept-Encoding`, or we could not read errcodes.
    private static let passedHeaders: Set = ["content-type", "content-encoding", "accept", "range", "user-agent"]

    let client: Client
    let app: App
    let path: String
    let length: Int?
    private let method: String
    private var query: [String] = []
    private var headers: [String: String] = [:]

    /// Throws 403 for whatever the client may not send.
    init(_ request: Request, _ client: Client, passApp: App?, _ context: ServerContext) throws(Failure) {
        let words = Array(request.uri.path.utf8).split(separator: UInt8(ascii: "/"))
        let path = words.map { "/" + String(utf8: $0) }.joined()
        func require(_ condition: Bool, else code: String) throws(Failure) {
            guard !condition else { return }
            throw Failure(
                .forbidden,
                Trouble(
                    code, ["client": .text(client.id), "path": .text(path), "app": passApp.map { .text($0.label) }]))
        }
        try require(client.can(.call), else: "gateway.no-right")
        let isPlain =
            path.utf8.count <= 200 && words.joined().allSatisfy { $0.isAlphanumeric || "_-".utf8.contains($0) }
        try require(isPlain && [.get, .post].contains(request.method), else: "gateway.malformed")
        try require(!Self.neverPassedOn.contains(where: (path.lowercased() + "/").hasPrefix), else: "gateway.never")
        try require(client.mayCall(path: path), else: "gateway.path")

        var ours: [String: String] = [:]
        for field in Array((request.uri.query ?? "").utf8).split(separator: UInt8(ascii: "&")) {
            let (name, value) = Form.fields(field)[0]
            if ["accesstoken", "fromappid"].contains(String(utf8: name.utf8.filter(\.isAlphanumeric)).lowercased()) {
                let isFirst = ours.updateValue(value, forKey: name) == nil
                try require(isFirst && ["access_token", "from_appid"].contains(name), else: "gateway.malformed")
            } else {
                // Not `;`, which some servers take for `&`.
                query.append(String(utf8: field).percentEncoded(keeping: "%=+,/:?@!$'()*[]|"))
            }
        }
        app = try context.access.app(ours["from_appid"] ?? passApp?.id.rawValue, calledBy: client)
        try require(passApp == nil || passApp?.id == app.id, else: "gateway.other-app")

        for field in request.headers {
            let name = field.name.canonicalName
            if Self.passedHeaders.contains(name) || name.hasPrefix("wechatmp-") {
                headers[field.name.rawName] = field.value
            }
        }
        (self.client, self.path, method) = (client, path, request.method.rawValue)
        length = request.headers[.contentLength].flatMap { Int($0) }
    }

    func request(to base: HTTPURL, token: Token, body: [UInt8], remainder: CurlRequest.Remainder) -> CurlRequest {
        var request = CurlRequest(base.appending(path: path), method: method, headers: headers, body: body)
        request.url.query = ([Form.encode([("access_token", token.secret)])] + query).joined(separator: "&")
        (request.remainder, request.idleTimeout) = (remainder, .seconds(20))
        return request
    }
}

/// The gateway's connections and counters; it shares no thread, connection or limit with the fetching of tokens.
final class Gateway: Sendable {
    /// A call takes up to two descriptors and about 1 MB.
    private static let limits = (inFlight: 320, inFlightPerClient: 256, series: 1000, pathsPerClient: 100)

    /// One call in flight, for as long as this object lives.
    fileprivate final class Slot: Sendable {
        private let gateway: Gateway
        private let client: String

        init(_ gateway: Gateway, client: String) throws(Failure) {
            try gateway.inFlight.withLock { calls throws(Failure) in
                guard calls[client] ?? 0 < limits.inFlightPerClient, calls.values.reduce(0, +) < limits.inFlight else {
                    throw Failure(.tooManyRequests, Trouble("gateway.busy"), errcode: -1)
                }
                calls[client, default: 0] += 1
            }
            (self.gateway, self.client) = (gateway, client)
        }

        deinit { gateway.inFlight.withLock { $0[client]? -= 1 } }
    }

    struct Series: Hashable { let app, path, errcode: String }

    fileprivate let route: WeChatRoute
    fileprivate let curl = CurlClient(limit: limits.inFlight, keepsConnections: true)
    private let inFlight = Mutex<[String: Int]>([:])
    private let calls = Mutex<[Series: Int]>([:])
    private let paths = Mutex<[String: Set<String>]>([:])

    init(_ configuration: Configuration) throws { route = try WeChatRoute(configuration) }

    var counts: [Series: Int] { calls.withLock { $0 } }
    var callsInFlight: Int { inFlight.withLock { $0.values.reduce(0, +) } }

    /// Callers choose the paths, so each has a share, and new series beyond the limit keep only their errcode.
    fileprivate func count(_ call: Call, as errcode: String) {
        let path = paths.withLock { [client = call.client.id] paths in
            if paths[client]?.count ?? 0 < Self.limits.pathsPerClient { paths[client, default: []].insert(call.path) }
            return paths[client]?.contains(call.path) == true ? call.path : "other"
        }
        let series = Series(app: call.app.id.rawValue, path: path, errcode: errcode)
        calls.withLock { calls in
            let other = Series(app: "other", path: "other", errcode: errcode)
            let options = [(series, Self.limits.series), (other, Self.limits.series + 200)]
            if let (key, _) = options.first(where: { calls[$0] != nil || calls.count < $1 }) {
                calls[key, default: 0] += 1
            }
        }
    }
}

extension Access {
    /// The app with this id, or the client's only one; throws 403 unless it exists and the client may use it.
    func app(_ id: String?, calledBy client: Client) throws(Failure) -> App {
        guard let id = id ?? onlyApp(of: client)?.rawValue else {
            throw Failure(.forbidden, Trouble("gateway.which-app", ["client": .text(client.id)]))
        }
        if let app = app(id), client.mayUse(app.id) { return app }
        throw Failure(.forbidden, Trouble("app-not-allowed", ["client": .text(client.id)]))
    }
}

extension CurlResponse {
    /// Hides the token where an error page or a redirect quotes our URL, or its start; the body keeps its length.
    fileprivate func masking(_ token: Token) -> CurlResponse {
        let secret = Array(token.secret.utf8)
        func mask(_ bytes: [UInt8]) -> [UInt8] {
            var (bytes, start) = (bytes, 0)
            while let index = bytes[start...].firstIndex(of: secret[0]) {
                let count = zip(bytes[index...], secret).prefix(while: ==).count
                if count >= min(secret.count, 16) {
                    bytes.replaceSubrange(index..<index + count, with: repeatElement(UInt8(ascii: "*"), count: count))
                }
                start = index + 1
            }
            return bytes
        }
        var masked = self
        (masked.body, masked.headers) = (mask(body), headers.map { ($0, String(utf8: mask(Array($1.utf8)))) })
        return masked
    }
}

extension Response {
    /// These describe WeChat's connection or domain, or we set them ourselves.
    private static let droppedHeaders: Set = [
        "connection", "keep-alive", "transfer-encoding", "trailer", "upgrade", "content-length", "date",
        "cache-control",
        "set-cookie", "alt-svc", "strict-transport-security", "access-control-allow-origin", "x-content-type-options",
    ]

    /// WeChat's response, as fast as the caller reads it; if WeChat breaks off, so does the caller's connection.
    fileprivate init(
        relaying first: CurlResponse, _ rest: CurlStream, holding slot: Gateway.Slot, on loop: any EventLoop
    ) {
        // A file that somebody uploaded must not run as a script beside the status page.
        var headers: HTTPFields = [.contentSecurityPolicy: "sandbox"]
        for (name, value) in first.headers where !Self.droppedHeaders.contains(name.lowercased()) {
            if let name = HTTPField.Name(name) { headers.append(HTTPField(name: name, value: value)) }
        }
        let stream = ResponseBody(contentLength: first.header("content-length").flatMap { Int($0) }) { writer in
            defer { extendLifetime(slot) }
            try await writer.write(ByteBuffer(bytes: first.body))
            var isComplete = false
            while !isComplete {
                // `write` only queues for the event loop, so a busy loop would let the whole file pile up.
                try await loop.submit {}.get()
                let part = try await rest.read()
                isComplete = part.isComplete
                try await writer.write(ByteBuffer(bytes: part.body))
            }
            try await writer.finish(nil)
        }
        let body = first.isComplete ? ResponseBody(byteBuffer: ByteBuffer(bytes: first.body)) : stream
        self.init(status: .init(code: first.status), headers: headers, body: body)
    }
}
