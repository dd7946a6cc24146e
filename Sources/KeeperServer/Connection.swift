import Basics
import Glibc
import HTTPTypes
import KeeperCore
import KeeperMessages
import KeeperNode
import NIOCore
import NIOHTTP1
import NIOHTTPTypes
import NIOSSL

/// One caller's connection, between NIO's decoder and the router.
///
/// It works on one request at a time, and starts the next only when the kernel has taken the last response. So no
/// answer can reach a pipelined neighbour, and a caller that never reads holds one response at most. It also keeps the
/// timeouts, because Hummingbird's idle timeout would not see the answers of `FastRead`.
final class Connection: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = HTTPRequestPart
    typealias OutboundIn = HTTPResponsePart
    typealias OutboundOut = ByteBuffer

    /// The outbound event behind `ServerContext.acceptBody()`.
    struct AcceptBody {}

    private enum Phase {
        case idle, head, body, awaitingResponse
        /// The last response is written, and input is discarded.
        case closing
        /// Waiting for the caller to close first: closing with unread input would reset the response away.
        case lingering
        case closed
    }

    /// The request in progress.
    private struct Exchange {
        var isHead = false
        var keepsAlive = true
        var canChunk = false
        var owesContinue = false
        var isStreaming = false
        var hasResponded = false
        var isChunked = false
        var bodyBytes = 0
        var chunksLeft = Int.max
    }

    private let server: KeeperServer
    private let socket = SocketHandler()
    private let decoder = RequestDecoder()
    private let isTLS: Bool
    private var fastRead: FastRead
    private var phase = Phase.idle
    private var current = Exchange()
    /// When the current timeout began.
    private var since = NIODeadline.now()
    private var timer: (deadline: NIODeadline, task: Scheduled<Void>)?
    private var fixedBytes: Int
    /// Hummingbird's loop keeps the first head and the latest for as long as the connection lives.
    private var headBytes = (first: 0, largestLater: 0)
    private var hasLargeBuffers = false
    private var reportedUsage: ConnectionTable.Usage?
    private var body: ByteBuffer?
    private var output = ByteBuffer()
    private var commonHeaders = (second: 0, text: "")
    private var isAdvancing = false
    private var isInputClosed = false
    private var isQuiescing = false
    private var hasUnreadBody = false

    private init(server: KeeperServer, channel: any Channel, isTLS: Bool) {
        (self.server, self.isTLS) = (server, isTLS)
        fastRead = FastRead(server: server, channel: channel)
        fixedBytes = isTLS ? 80 << 10 : 16 << 10
    }

    /// Builds the pipeline of a new channel, up to the router.
    static func install(on channel: any Channel, server: KeeperServer, tls: NIOSSLContext?) throws {
        let connection = Connection(server: server, channel: channel, isTLS: tls != nil)
        let check = ProtocolCheck(expectsTLS: tls != nil) { server.warn($0) }
        let pipeline = channel.pipeline.syncOperations
        try pipeline.addHandlers(connection.socket, check)
        if let tls { try pipeline.addHandler(NIOSSLServerHandler(context: tls)) }
        try pipeline.addHandlers(connection.decoder, connection)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        socket.setBufferSize(2048)
        socket.onProgress = {
            self.since = .now()
            self.advance(context)
        }
        decoder.onInput = { self.advance(context) }
        server.connections.add(context.channel)
        advance(context)
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        phase = .closed
        timer.take()?.task.cancel()
    }

    /// Does whatever has become possible; every event ends here.
    private func advance(_ context: ChannelHandlerContext) {
        guard !isAdvancing else { return }
        isAdvancing = true
        defer { isAdvancing = false }
        while decoder.hasInput, phase == .head || phase == .body || (phase == .idle && socket.unsent == 0) {
            if phase == .idle {
                if decoder.skipStrayLineEnd() { break }
                (phase, current, since) = (.head, Exchange(), .now())
                if decoder.skipPlainRead(if: { answerRead($0, $1, context) }) { continue }
            }
            do { try decoder.decodeNext() } catch { refuse(Failure(parsing: error), context) }
        }
        if body != nil { deliverBody(context) }
        switch phase {
        case .closed: return
        case .head where isInputClosed, .body where isInputClosed: return close(context)
        case .idle where socket.unsent == 0 && (isInputClosed || (isQuiescing && current.hasResponded)):
            return close(context)
        case .closing, .lingering:
            if decoder.hasInput { hasUnreadBody = true }
            decoder.discardInput()
            guard socket.unsent == 0 else { break }
            guard hasUnreadBody, !isInputClosed, !isQuiescing else { return close(context) }
            if exchange(&phase, with: .lingering) == .closing { context.close(mode: .output, promise: nil) }
        default: break
        }
        socket.isPaused = decoder.hasInput
        armTimer(context)
        reportUsage(context)
    }

    // MARK: Requests

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let framingBytes = exchange(&decoder.framingBytes, with: 0)
        switch Self.unwrapInboundIn(data) {
        case .head(let head):
            guard phase == .head else { return close(context) }
            do { try begin(head, context) } catch { refuse(error, context) }
        case .body(let bytes):
            guard phase == .body else { return }
            current.bodyBytes += bytes.readableBytes
            current.chunksLeft -= 1
            guard current.chunksLeft >= 0 else { return refuse(.unsupported("chunk count", .badRequest), context) }
            // Only a known caller gets a new allowance of time and framing with each chunk.
            if current.isStreaming { since = .now() } else { decoder.framingBytes = framingBytes - bytes.readableBytes }
            if current.isStreaming, current.bodyBytes > 64 << 10, !exchange(&hasLargeBuffers, with: true) {
                socket.setBufferSize(64 << 10)
                fixedBytes += isTLS ? 230 << 10 : 64 << 10
            }
            // Joined, so that tiny chunks do not each wake the router.
            body.setOrWriteImmutableBuffer(bytes)
        case .end:
            decoder.endRequest()
            guard phase == .body else { return }
            (phase, hasUnreadBody) = (.awaitingResponse, false)
            deliverBody(context)
            deliver(.end(nil), context)
        }
    }

    private func begin(_ raw: HTTPRequestHead, _ context: ChannelHandlerContext) throws(Failure) {
        if case .HEAD = raw.method { current.isHead = true }
        let head = try RequestHead(raw)
        current.canChunk = raw.version == .http1_1
        current.keepsAlive = current.canChunk && raw.isKeepAlive
        decoder.beginBody(of: head)
        if case .GET = raw.method, !head.hasBody, answerRead(raw.uri, head, context) { return }
        let request = try HTTPRequest(sanitizing: raw)
        (phase, hasUnreadBody) = (.body, true)
        // Measured: a head exists in several forms, and the router's first run leaves 10 KB with the task.
        let size = 3 * (head.headerBytes + raw.uri.utf8.count) + 160 * raw.headers.count
        if headBytes.first == 0 { fixedBytes += 10 << 10 }
        headBytes = headBytes.first == 0 ? (size, 0) : (headBytes.first, max(headBytes.largestLater, size))
        // Our own paths take small bodies, some without a key, and every chunk costs time.
        if head.isChunked, server.lists(request.path ?? "") { current.chunksLeft = 256 }
        current.owesContinue = head.expectsContinue && head.hasBody
        if head.contentLength <= Fields.maxBodyBytes { sendContinue(context) }
        deliver(.head(request), context)
    }

    private func answerRead(_ target: String, _ head: RequestHead, _ context: ChannelHandlerContext) -> Bool {
        guard let epoch = fastRead.answer(target, head, at: since) else { return false }
        output.writeStaticString("HTTP/1.1 200 OK\r\nX-Wxkeeper-Epoch: ")
        output.writeDecimal(epoch)
        respond(json: fastRead.body, context)
        return true
    }

    private func deliverBody(_ context: ChannelHandlerContext) {
        if let bytes = body.take() { deliver(.body(bytes), context) }
    }

    private func deliver(_ part: HTTPRequestPart, _ context: ChannelHandlerContext) {
        context.fireChannelRead(Self.wrapInboundOut(part))
        context.fireChannelReadComplete()
    }

    func triggerUserOutboundEvent(context: ChannelHandlerContext, event: Any, promise: EventLoopPromise<Void>?) {
        guard event is AcceptBody else { return context.triggerUserOutboundEvent(event, promise: promise) }
        current.isStreaming = true
        if phase == .body { sendContinue(context) }
        reportUsage(context)
        promise?.succeed()
    }

    // MARK: Responses

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        defer { promise?.succeed() }
        guard phase == .body || phase == .awaitingResponse else { return }
        if socket.unsent == 0 { since = .now() }
        switch Self.unwrapOutboundIn(data) {
        case .head(let head):
            output.writeString("HTTP/1.1 \(head.status.code) \(head.status.reasonPhrase)\r\n")
            for field in head.headerFields {
                output.writeString("\(field.name.rawName): ")
                // `value` would replace what is not UTF-8, such as a file's name in GBK.
                unsafe field.withUnsafeBytesOfValue { _ = unsafe output.writeBytes($0) }
                output.writeStaticString("\r\n")
            }
            if head.status == .noContent || head.status == .notModified { current.isHead = true }
            current.isChunked = !head.headerFields.contains(.contentLength) && current.canChunk && !current.isHead
            if current.isChunked { output.writeStaticString("Transfer-Encoding: chunked\r\n") }
            endHead()
        case .body(let bytes):
            guard !current.isHead, bytes.readableBytes > 0 else { return }
            if current.isChunked { output.writeString(String(bytes.readableBytes, radix: 16) + "\r\n") }
            if bytes.readableBytes <= 1024 {
                output.writeImmutableBuffer(bytes)
            } else {
                sendOutput(context)
                send(bytes, context)
            }
            if current.isChunked { output.writeStaticString("\r\n") }
        case .end:
            if current.isChunked { output.writeStaticString("0\r\n\r\n") }
            endResponse(context)
        }
    }

    func flush(context: ChannelHandlerContext) {
        sendOutput(context)
        advance(context)
    }

    private func sendContinue(_ context: ChannelHandlerContext) {
        guard exchange(&current.owesContinue, with: false), !current.hasResponded else { return }
        send(ByteBuffer(staticString: "HTTP/1.1 100 Continue\r\n\r\n"), context)
    }

    /// Answers a request that breaks HTTP; nothing that follows it can be trusted.
    private func refuse(_ failure: Failure, _ context: ChannelHandlerContext) {
        guard phase == .head || phase == .body else { return }
        guard !current.hasResponded else { return close(context) }
        hasUnreadBody = true
        output.writeString("HTTP/1.1 \(failure.status.code) \(failure.status.reasonPhrase)")
        respond(json: ByteBuffer(string: failure.json(in: .english)), context)
    }

    /// Completes a response whose first lines are in `output`.
    private func respond(json: ByteBuffer, _ context: ChannelHandlerContext) {
        output.writeStaticString("\r\nContent-Type: application/json; charset=utf-8\r\nContent-Length: ")
        output.writeDecimal(UInt64(json.readableBytes))
        output.writeStaticString("\r\n")
        endHead()
        if !current.isHead { output.writeImmutableBuffer(json) }
        endResponse(context)
    }

    private func endHead() {
        let second = time(nil)
        if commonHeaders.second != second { commonHeaders = (second, server.commonHeaders(at: second)) }
        output.writeString(commonHeaders.text)
        current.hasResponded = true
        if hasUnreadBody || isQuiescing || server.provider.isDraining { current.keepsAlive = false }
        output.writeStaticString(current.keepsAlive ? "\r\n" : "Connection: close\r\n\r\n")
    }

    private func endResponse(_ context: ChannelHandlerContext) {
        (phase, current.bodyBytes) = (current.keepsAlive ? .idle : .closing, 0)
        sendOutput(context)
    }

    private func sendOutput(_ context: ChannelHandlerContext) {
        guard output.readableBytes > 0 else { return }
        send(output, context)
        output.clear()
    }

    private func send(_ bytes: ByteBuffer, _ context: ChannelHandlerContext) {
        if isTLS { context.writeAndFlush(Self.wrapOutboundOut(bytes), promise: nil) } else { socket.send(bytes) }
    }

    // MARK: Limits and closing

    private var deadline: NIODeadline {
        let limits = server.connections.limits
        // An upload also stands still while WeChat does not read, and then the caller is owed the gateway's 504.
        if phase == .body, current.isStreaming {
            return since + max(limits.transfer, TimeAmount(server.gatewayState.timeout + .seconds(5)))
        }
        if socket.unsent > 0 || phase == .body { return since + limits.transfer }
        // The first request of a new connection is probably on its way, and nginx would not send it elsewhere.
        if phase == .idle, isQuiescing { return since + .seconds(1) }
        return phase == .awaitingResponse ? .distantFuture : since + (phase == .idle ? limits.idle : limits.head)
    }

    /// The timer only ever moves to an earlier time, so a busy connection does not touch it.
    private func armTimer(_ context: ChannelHandlerContext) {
        let deadline = deadline
        guard deadline < timer?.deadline ?? .distantFuture else { return }
        timer?.task.cancel()
        let task = context.eventLoop.assumeIsolated().scheduleTask(deadline: deadline) {
            self.timer = nil
            if self.deadline <= .now() { self.close(context) } else { self.armTimer(context) }
        }
        timer = (deadline, task)
    }

    private func reportUsage(_ context: ChannelHandlerContext) {
        let inFlight = current.isStreaming ? 0 : current.bodyBytes + socket.unsent
        let held = inFlight + headBytes.first + headBytes.largestLater + decoder.bufferedBytes + decoder.framingBytes
        var usage = ConnectionTable.Usage(fixed: fixedBytes, held: held)
        if phase != .idle || socket.unsent > 0 { usage.activity = current.isStreaming ? .gatewayCall : .request }
        guard usage != reportedUsage else { return }
        reportedUsage = usage
        let closed = server.connections.update(context.channel, to: usage)
        if closed > 0 { server.warn(.connectionsClosed(count: closed)) }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is ChannelShouldQuiesceEvent { isQuiescing = true }
        if event as? ChannelEvent == .inputClosed { isInputClosed = true }
        advance(context)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if error is HTTPParserError { refuse(Failure(parsing: error), context) } else { close(context) }
    }

    func channelInactive(context: ChannelHandlerContext) {
        phase = .closed
        // Otherwise Hummingbird takes the part of a body that has arrived for all of it.
        if hasUnreadBody { context.fireErrorCaught(ChannelError.inputClosed) }
        context.fireChannelInactive()
    }

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        close(context)
        promise?.succeed()
    }

    private func close(_ context: ChannelHandlerContext) {
        guard exchange(&phase, with: .closed) != .closed else { return }
        context.close(promise: nil)
    }
}
