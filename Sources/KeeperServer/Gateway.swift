import Basics
import CurlClient
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode
import Logging
import NIOCore
import Synchronization
import WeChatAPI

/// WeChat's API through this node: the caller shows a pass or its key, and we put the token in its place.
///
/// A call is repeated only if WeChat refused the token, with a different one, and once. If it may have reached WeChat and
/// no answer came, the caller gets 504 and never -1, which SDKs would repeat.
extension KeeperServer {
    /// Does what `WeChatPath` says about the request's path; nil if the request is not meant for WeChat.
    func gateway(_ request: Request, _ context: ServerContext) async throws -> Response? {
        let path = WeChatPath(request.uri.path)
        do throws(Failure) {
            if let meant = path.likelyMeant {
                let message = Message.wrongBaseURL(path: meant)
                warn(message, ["address": "\(context.address)"])
                throw Failure.weChat(40_066, message)
            }
            switch path.treatment {
            case .token, .tokenIfNamed:
                return try await passOnWithToken(request, to: path, context)
            case .appSecret:
                return try await exchangeCode(request, at: path, context)
            case .nothing(let right, let server):
                return try await passOnWithoutKey(request, to: path, at: server, needing: right, context)
            case .refused(let reason):
                // No key would help, so the answer is the same without one.
                let client = (try? caller(of: request, to: path, context))?.client
                let message = reason.message(path: path.pattern ?? "", client: client?.id)
                throw Failure(.forbidden, message, client: client?.id)
            }
        } catch {
            // Each refused call of a client gets a line, until they are so many that they would fill the log.
            let client = error.client.flatMap { context.access.client(id: $0) }
            let isLogged =
                error.status == .forbidden && client.map { limiter.wait(for: $0, .loggedRefusals) == nil } == true
            note(error, from: context.address, everyTime: isLogged)
            return (error.status == .gatewayTimeout ? error : error.inWeChatStyle).response(in: context.language)
        }
    }

    private func passOnWithToken(
        _ request: Request,
        to path: WeChatPath,
        _ context: ServerContext
    ) async throws(Failure) -> Response? {
        guard let caller = try caller(of: request, to: path, context) else { return nil }
        var context = context
        context.client = caller.client
        connections.noteKey(on: context.channel)
        try admit(caller.client, .calls)
        let call = try Call(request, to: path, by: caller.client, passApp: caller.passApp, context)
        let place = try gatewayState.clientPlaces.take(for: caller.client.id)
        context.acceptBody()
        let upload = Upload(request.body, length: call.length, spool: gatewayState.spool)
        let (response, rest) = try await forward(call, upload, context)
        return Response(relaying: response, rest, holding: place, on: context.channel.eventLoop)
    }

    private func forward(
        _ call: Call,
        _ upload: Upload,
        _ context: ServerContext
    ) async throws(Failure) -> (CurlResponse, CurlStream) {
        defer { if let message = upload.spoolWarning { warn(message) } }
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
            throw Failure(.serviceUnavailable, error.message, retryAfter: error.retryAfter)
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
    func send(
        _ call: Call,
        _ upload: Upload,
        with token: Token?
    ) async throws(Failure) -> (response: CurlResponse, rest: CurlStream, reply: WeChatReply?) {
        let (gateway, peekSize) = (gatewayState, 64 << 10)
        func nextChunk(wasSent: Bool) async throws(CurlError) -> [UInt8] {
            if let chunk = await upload.next() { return chunk }
            throw CurlError(.cancelled, "the request's body is incomplete", wasSent: wasSent)
        }
        do throws(CurlError) {
            let start = try await nextChunk(wasSent: false)
            let (response, rest) = try await gateway.route.call(
                for: call.app,
                with: gateway.curl,
                before: .now + gateway.longestCall,
                isRelayed: true
            ) {
                var request = call.request(to: $0, token: token, body: start, remainder: upload.remainder)
                request.idleTimeout = gateway.timeout
                return request
            } finish: { stream throws(CurlError) in
                while upload.remainder != .nothing {
                    let chunk = try await nextChunk(wasSent: true)
                    guard await stream.write(chunk, isLast: upload.remainder == .nothing) else { break }
                }
                return try await stream.read(atLeast: peekSize)
            }
            let reply = response.body.count <= peekSize ? WeChatReply(relayed: response) : nil
            gateway.count(call, as: response.status < 300 ? "\(reply?.errcode ?? 0)" : "http-\(response.status)")
            if let reply { noteAddress(after: call, reply, token: token) }
            return (token.map(response.masking) ?? response, rest, reply)
        } catch {
            gateway.count(call, as: error.wasSent ? "no-answer" : "not-sent")
            let message = error.wasSent ? .callUnanswered(detail: "\(error)") : error.fetchFailure.message
            if error.cause != .cancelled {
                let (client, app) = (call.client, call.app)
                warn(
                    message,
                    ["client": "\(client)", "app.id": "\(app.id)", "app.name": "\(app.name)", "path": "\(call.path)"]
                )
            }
            throw Failure(error.wasSent ? .gatewayTimeout : .serviceUnavailable, message)
        }
    }

    /// Raises the alarm if WeChat has refused this node's address, and ends it after a call that was accepted.
    private func noteAddress(after call: Call, _ reply: WeChatReply, token: Token?) {
        // The alarm tells operators which address to allow, so a file must never raise it. Other calls will.
        guard call.kind != .keyless, !WeChatPath(call.path).isDownload else { return }
        let app = call.app.id
        if reply.refusesAddress {
            gatewayState.refusedKinds.withLock { $0[app] = call.kind }
            provider.noteAddressRefusal(reply.refusal(for: call.app, token: token).failure, app: app)
        } else if reply.errcode == 0 {
            // The allow-list may spare logins, so a login says nothing about other calls.
            let wasLoginRefused = gatewayState.refusedKinds.withLock { $0[app] == .appSecret }
            if call.kind == .token || wasLoginRefused { provider.noteAddressRefusal(nil, app: app) }
        }
    }
}

/// The gateway's connections and counters; it shares no thread, connection or limit with the fetching of tokens.
final class Gateway: Sendable {
    /// A call takes up to two descriptors and about 1 MB.
    private static let limits = (inFlight: 320, keylessInFlight: 64, series: 1000, pathsPerClient: 100)

    struct Series: Hashable { let app, path, errcode: String }

    let clientPlaces = Places(total: limits.inFlight, each: 256)
    /// Apart from those of clients, so that calls without a key cannot crowd them out.
    let keylessPlaces = Places(total: limits.keylessInFlight, each: 32)
    let keylessCalls = AddressLimiter(200, per: .seconds(2))
    /// Requests with an `access_token` that is neither a key nor a pass.
    let realTokens = AddressLimiter(3, per: .seconds(60))

    /// How long WeChat may be silent during a call.
    let timeout: Duration
    /// How long a shutdown waits for calls.
    let drain: Duration
    let spool = Spool()
    fileprivate let route: WeChatRoute
    fileprivate let curl = CurlClient(limit: limits.inFlight + limits.keylessInFlight, keepsConnections: true)
    /// The kind of each app's last call that WeChat refused for our address.
    fileprivate let refusedKinds = Mutex<[AppID: Call.Kind]>([:])
    private let calls = Mutex<[Series: Int]>([:])
    private let paths = Mutex<[String: Set<String>]>([:])

    init(_ configuration: Configuration) throws {
        route = try WeChatRoute(configuration)
        timeout = configuration.wechat.gatewayTimeout
        drain = configuration.wechat.gatewayDrain
    }

    /// The limit for a call whose bytes keep moving, however slowly.
    var longestCall: Duration { timeout + .seconds(600) }
    var counts: [Series: Int] { calls.withLock { $0 } }
    var callsInFlight: Int { clientPlaces.count + keylessPlaces.count }

    /// Callers choose the paths, so each has a share, and new series beyond the limit keep only their errcode.
    fileprivate func count(_ call: Call, as errcode: String) {
        let path = paths.withLock { [client = call.client] paths in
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
            throw Failure(.forbidden, .appAmbiguous(client: client.id), client: client.id)
        }
        if let app = app(id), client.mayUse(app.id) { return app }
        throw Failure(.forbidden, .appNotAllowed(client: client.id), client: client.id)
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
        masked.reason = String(utf8: mask(Array(reason.utf8)))
        for index in headers.indices { masked.headers[index].value = mask(headers[index].value) }
        masked.body = mask(body)
        return masked
    }
}

extension Response {
    /// These describe WeChat's connection or domain, or we set them ourselves.
    private static let droppedHeaders: Set = [
        "connection", "keep-alive", "transfer-encoding", "trailer", "upgrade", "content-length", "date",
        "cache-control", "proxy-connection", "x-wxkeeper-node",
        "set-cookie", "alt-svc", "strict-transport-security", "access-control-allow-origin", "x-content-type-options",
    ]

    /// WeChat's response, as fast as the caller reads it; if WeChat breaks off, so does the caller's connection.
    init(
        relaying first: CurlResponse,
        _ rest: CurlStream,
        holding slot: Places.Place,
        on loop: any EventLoop
    ) {
        // A file that somebody uploaded must not run as a script beside the status page.
        var headers: HTTPFields = [.contentSecurityPolicy: "sandbox"]
        for header in first.headers where !Self.droppedHeaders.contains(header.name.lowercased()) {
            if let name = HTTPField.Name(header.name) { headers.append(HTTPField(name: name, value: header.value)) }
        }
        let stream = ResponseBody(contentLength: first.contentLength) { writer in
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
        self.init(status: .init(code: first.status, reasonPhrase: first.reason), headers: headers, body: body)
    }
}
