import CurlClient
import HTTPServer
import HTTPTypes
import KeeperConfiguration
import KeeperCore
import KeeperNode
import Localization
import Logging
import Synchronization
import WeChatAPI

/// Sends calls to WeChat, each at most once.
///
/// If the link drops packets, a call waits for it as long as its caller does, like a call made directly.
final class Upstream: Sendable {
    /// The start of WeChat's response, and a stream for the rest.
    struct PartialResponse {
        /// The head and the first part of the body, with the token masked.
        let start: CurlResponse
        let rest: CurlStream
        /// Nil if the response is a file or otherwise has no errcode.
        let reply: WeChatReply?
    }

    /// How much of a response to buffer before relaying it.
    ///
    /// WeChat's error responses are much smaller than this.
    private static let peekBytes = 64 << 10
    /// How long a call may run past `timeout`, provided that data keeps flowing.
    private static let maxTransferTime = Duration.seconds(600)
    /// How long a hang-up may take to follow the last byte, even through a load balancer.
    private static let hangUpDelay = Duration.milliseconds(100)

    private let route: WeChatRoute
    private let timeout: Duration
    private let curl: CurlClient
    private let node: any NodeView
    private let callWatch: CallWatch
    private let log: RequestLog
    /// The apps whose latest IP address alarm was raised by a login, and so can be cleared by a successful login.
    private let alarmsRaisedByLogin = Mutex<Set<AppID>>([])

    init(
        route: WeChatRoute,
        timeout: Duration,
        maxCalls: Int,
        node: any NodeView,
        callWatch: CallWatch,
        log: RequestLog
    ) {
        self.route = route
        self.timeout = timeout
        self.node = node
        self.callWatch = callWatch
        self.log = log
        curl = CurlClient(limit: maxCalls, usesKeepAlive: true)
    }

    /// Sends a call, and returns once the start of WeChat's response has arrived.
    /// - Throws: 503 if nothing was sent, or 504 if WeChat may have executed the call. If the client has lost access
    ///   since its request arrived, nothing is sent and the revocation is thrown.
    func send(_ call: Call, _ upload: Upload, token: Token?) async throws(APIError) -> PartialResponse {
        try call.requester.confirmAccess()
        guard var body = await upload.next() else {
            throw failure(of: call, after: Self.incompleteBody(wasSent: false))
        }
        if upload.remainder == .nothing {
            body = try body.withoutCredentials(knownTo: call.requester.directory)
        }

        // An app's own server says nothing about this node's link to WeChat.
        let watch = call.app?.baseURL == nil ? callWatch : nil
        watch?.callBegan()
        do {
            let (response, rest) = try await transfer(call, upload, startingWith: body, token: token)
            watch?.weChatResponded()
            return makeResponse(to: call, from: response, rest: rest, token: token)
        } catch {
            watch?.callFailed()
            throw failure(of: call, after: error)
        }
    }

    private func makeResponse(
        to call: Call,
        from response: CurlResponse,
        rest: CurlStream,
        token: Token?
    ) -> PartialResponse {
        let reply = response.body.count <= Self.peekBytes ? WeChatReply(relayed: response) : nil
        call.requester.attribution.update { details in
            details.call = RequestRecord.Call(errcode: reply?.errcode ?? 0, rid: reply?.requestID)
            // A proxy's block page may come with HTTP 200. A download, however, can be any file.
            if response.status == 200, !call.path.isDownload, response.isWebPage {
                details.error = .callGotWebPage
            }
        }
        if let reply {
            updateAddressAlarm(after: call, reply, token: token)
        }
        let masked = token.map { TokenMask($0).applied(to: response) }
        return PartialResponse(start: masked ?? response, rest: rest, reply: reply)
    }

    private func transfer(
        _ call: Call,
        _ upload: Upload,
        startingWith body: [UInt8],
        token: Token?
    ) async throws(CurlError) -> (response: CurlResponse, rest: CurlStream) {
        let deadline = ContinuousClock.now + timeout + Self.maxTransferTime
        let patience = patience(of: call.requester, isStreaming: upload.remainder != .nothing)
        return try await route.call(to: call.destination, before: deadline, accepts4xx: true) { server in
            var request = call.request(to: server, token: token, body: body)
            request.remainder = upload.remainder
            request.idleTimeout = timeout
            request.patience = patience
            request.endsAtEarlyJSON = true
            return request
        } send: { request throws(CurlError) in
            if request.remainder == .nothing {
                return try await curl.open(request, before: deadline, readingAtLeast: Self.peekBytes)
            }
            let stream = try await curl.open(request, before: deadline)
            let hasStalled = patience.isConnectingLate
            while upload.remainder != .nothing {
                guard let chunk = await upload.next() else { throw Self.incompleteBody(wasSent: true) }
                if hasStalled, upload.remainder == .nothing, await Self.hasLeftDuringUpload(call.requester) {
                    throw Self.incompleteBody(wasSent: true)
                }
                let wantsMore = await stream.write(chunk, isLast: upload.remainder == .nothing)
                guard wantsMore else { break }
            }
            return (try await stream.read(atLeast: Self.peekBytes), stream)
        }
    }

    /// Decides how long a call waits for a stalled link.
    ///
    /// A caller that has given up may retry, which would make its call a duplicate. A caller that closes right after
    /// its request never wanted the response, so its call waits on.
    private func patience(of requester: Requester, isStreaming: Bool) -> Patience {
        Patience(connectLimit: timeout) { [node] in
            // The end of a stalled upload is read only when the caller closes, however long it has waited.
            let hasGivenUp = isStreaming ? requester.connection.hasHungUp : requester.connection.hasGivenUp
            // A node that is not ready is shutting down or knows of better nodes, so the caller should move on.
            return !hasGivenUp && node.isReady && requester.revocation == nil
        }
    }

    /// Whether the caller of an upload has hung up, which may become visible only now, behind the end of its body.
    private static func hasLeftDuringUpload(_ requester: Requester) async -> Bool {
        try? await Task.sleep(for: hangUpDelay)
        return requester.connection.hasHungUp
    }

    private static func incompleteBody(wasSent: Bool) -> CurlError {
        CurlError(.cancelled, "the request body is incomplete", wasSent: wasSent)
    }

    private func failure(of call: Call, after error: CurlError) -> APIError {
        let message: Message =
            if error.wasSent {
                .callGotNoResponse(detail: "\(error)")
            } else {
                .callNotSent(cause: error.fetchFailure.message)
            }
        if error.cause != .cancelled {
            log.warn(message, metadata: call.metadata)
        }
        return APIError(error.wasSent ? .gatewayTimeout : .serviceUnavailable, message)
    }

    /// Raises the alarm if WeChat rejected this node's IP address, and clears it after a successful call.
    private func updateAddressAlarm(after call: Call, _ reply: WeChatReply, token: Token?) {
        // The alarm tells operators which address to allow, so a user-supplied file must never be able to raise it. If
        // the problem is real, other calls will raise it.
        guard let app = call.app, !call.path.isDownload else { return }

        if reply.rejectsAddress {
            alarmsRaisedByLogin.withLock { apps in
                if call.isLogin {
                    apps.insert(app.id)
                } else {
                    apps.remove(app.id)
                }
            }
            callWatch.recordAddressRejection(reply.rejection(for: app, token: token).failure, of: app.id)
        } else if reply.errcode == 0 {
            // Logins may be exempt from the allow-list, so a successful login proves nothing about other calls.
            let endsAlarm = !call.isLogin || alarmsRaisedByLogin.withLock { $0.contains(app.id) }
            if endsAlarm {
                callWatch.recordAddressRejection(nil, of: app.id)
            }
        }
    }
}

extension CurlResponse {
    /// The content type alone does not tell, because JSON may be labeled as HTML too.
    fileprivate var isWebPage: Bool {
        let firstVisibleByte = body.first { $0 > UInt8(ascii: " ") }
        guard firstVisibleByte == UInt8(ascii: "<"), let type = header("content-type") else { return false }
        return type.utf8.starts(with: "text/html".utf8)
    }
}
