import Glibc
import HTTPTypes
import Localization
import NIOCore
import NIOHTTP1
import NIOSSL
import NIOTLS

/// Allows one request at a time on a connection, and closes the connection when its `ConnectionState` says so.
///
/// The handler sits behind NIO's decoder and encoder. It passes reads to the `ReadResponder`, because the router's task
/// and its two thread hops would be most of their cost, and all other requests to the router.
///
/// After a request ends, no other request is decoded until the response has been written to the socket. A caller that
/// never reads can therefore tie up at most one response.
///
/// If a caller pipelines a request behind one that is still in progress, it gets the first response and the connection
/// closes. NIO's `HTTPServerPipelineHandler` would instead stop reading, and serve those requests afterwards.
final class ExchangeHandler: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    /// The settings shared by all of a server's connections.
    struct Settings: Sendable {
        var limits: ConnectionLimits
        let standardHeaders: StandardHeaders
        let responseCache: ResponseCache
        /// Nil on a port that does not serve tokens.
        var reads: ReadResponder?
        /// Whether a target is one of our own paths, which never carry an upload for WeChat.
        let isOwnPath: @Sendable (_ target: String) -> Bool
        /// Whether the node is ready.
        ///
        /// If not, keep-alive is off, so that callers reconnect to another node.
        let isReady: @Sendable () -> Bool
        /// Counts TLS and HTTP errors.
        ///
        /// Nil on `node.public`, where scanners cause them all day.
        var recorder: RequestRecorder?
    }

    private struct Timer {
        let deadline: NIODeadline
        let task: Scheduled<Void>
    }

    /// The context of NIO's encoder.
    ///
    /// Bytes that are written to it bypass the encoder.
    var encoderContext: ChannelHandlerContext?

    private let connection: Connection
    private let loop: any EventLoop
    private let settings: Settings
    private var context: ChannelHandlerContext?

    private var state: ConnectionState
    private var timer: Timer?
    /// The body chunks from one read, joined so that tiny chunks do not each wake the router.
    private var pendingBody: ByteBuffer?
    /// The current request, if it is a read that we are holding back from the router.
    private var heldRead: ReadResponder.PendingRead?
    private var hasPendingRead = false

    init(for connection: Connection, usesTLS: Bool, settings: Settings) {
        self.connection = connection
        self.settings = settings
        loop = connection.channel.eventLoop
        state = ConnectionState(usesTLS: usesTLS, now: loop.now)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        updateTimer()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        encoderContext = nil
        state.close()
        timer?.task.cancel()
        timer = nil
        connection.endExchange()
    }

    // MARK: The request

    /// Records bytes before they are decoded, and tells the `InputFilter` how to treat them.
    func classifyInput(_ bytes: ByteBuffer) -> ConnectionState.Input {
        do {
            return try state.receive(bytes, at: loop.now)
        } catch {
            reject(error)
            return .unwanted
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        do throws(APIError) {
            switch (state.phase, unwrapInboundIn(data)) {
            case (.idle, .head(let head)), (.readingHead, .head(let head)):
                try beginRequest(head, context)
            case (.readingBody, .body(var bytes)):
                try state.bodyArrived(byteCount: bytes.readableBytes)
                pendingBody.setOrWriteBuffer(&bytes)
            case (.readingBody, .end(let trailers)):
                state.requestEnded(hasTrailers: trailers != nil, at: loop.now)
                endRequest(context)
            default:
                state.ignoreRemainingInput()
            }
        } catch {
            reject(error)
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        if pendingBody != nil, connection.isKeptOpen {
            state.uploadProgressed(at: loop.now)
        }
        deliverPendingBody(context)
        context.fireChannelReadComplete()
        discardUnwantedInput(context)
        updateTimer()
    }

    func read(context: ChannelHandlerContext) {
        hasPendingRead = true
        resumeReading(context)
    }

    private func beginRequest(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) throws(APIError) {
        let request = try state.headArrived(head, isOwnPath: settings.isOwnPath, at: loop.now)
        // For a large body, `100 Continue` is sent only when the route's handler is ready for it.
        if request.contentLength <= RequestParameters.maxBodyBytes {
            sendContinue(context)
        }
        heldRead = settings.reads?.begin(request)
        if heldRead == nil {
            context.fireChannelRead(wrapInboundOut(.head(request.head)))
        }
    }

    private func endRequest(_ context: ChannelHandlerContext) {
        if let read = heldRead.take() {
            if let response = settings.reads?.respond(to: read, body: pendingBody, on: connection) {
                pendingBody = nil
                return sendCached(response, context)
            }
            context.fireChannelRead(wrapInboundOut(.head(read.request.head)))
        }
        deliverPendingBody(context)
        context.fireChannelRead(wrapInboundOut(.end(nil)))
    }

    private func sendContinue(_ context: ChannelHandlerContext) {
        guard state.sendContinue() else { return }
        let head = HTTPResponseHead(version: .http1_1, status: .continue)
        context.writeAndFlush(wrapOutboundOut(.head(head)), promise: nil)
    }

    private func deliverPendingBody(_ context: ChannelHandlerContext) {
        guard heldRead == nil, let bytes = pendingBody else { return }
        pendingBody = nil
        context.fireChannelRead(wrapInboundOut(.body(bytes)))
    }

    private func resumeReading(_ context: ChannelHandlerContext) {
        guard hasPendingRead, state.allowsReads else { return }
        hasPendingRead = false
        context.read()
    }

    /// Keeps reading, in order to discard input, after the router has stopped asking for it.
    ///
    /// NIOSSL does not notify us of a read that delivers only part of a TLS record. It requests the rest itself, but
    /// only if `autoRead` is off.
    private func discardUnwantedInput(_ context: ChannelHandlerContext) {
        guard state.isDiscardingInput else { return }
        try? context.channel.syncOptions?.setOption(.autoRead, value: false)
        context.read()
    }

    // MARK: The response

    private var allowsKeepAlive: Bool { connection.allowsKeepAlive && settings.isReady() }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard state.acceptsResponse else {
            promise?.fail(ChannelError.outputClosed)
            return
        }
        switch unwrapOutboundIn(data) {
        case .head(var head):
            state.beginResponse(allowsKeepAlive: allowsKeepAlive)
            state.frame(&head)
            settings.standardHeaders.add(to: &head.headers, closesConnection: state.isLastResponse)
            context.write(wrapOutboundOut(.head(head)), promise: promise)
        case .body where state.sendsBody:
            context.write(data, promise: promise)
        case .body:
            promise?.succeed()
        case .end:
            endResponse(context) { context.write(wrapOutboundOut(.end(nil))) }.cascade(to: promise)
        }
    }

    func triggerUserOutboundEvent(context: ChannelHandlerContext, event: Any, promise: EventLoopPromise<Void>?) {
        guard event is Connection.ContinueEvent else {
            context.triggerUserOutboundEvent(event, promise: promise)
            return
        }
        sendContinue(context)
        promise?.succeed()
    }

    func flush(context: ChannelHandlerContext) {
        context.flush()
        updateTimer()
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        state.writabilityChanged(to: context.channel.isWritable, at: loop.now)
        updateTimer()
        context.fireChannelWritabilityChanged()
    }

    /// Sends an error response to a request that violates HTTP, and ignores all input after it.
    private func reject(_ failure: APIError) {
        guard let context else { return }
        guard !state.hasResponded else { return close() }
        settings.recorder?.add(RequestRecord(protocolError: failure.message, on: connection))
        state.rejectRequest()
        send(JSONResponse(failure, in: .english), context)
    }

    private func send(_ response: JSONResponse, _ context: ChannelHandlerContext) {
        let (head, body) = response.encodedParts()
        write(context: context, data: wrapOutboundOut(.head(head)), promise: nil)
        write(context: context, data: wrapOutboundOut(.body(.byteBuffer(body))), promise: nil)
        write(context: context, data: wrapOutboundOut(.end(nil)), promise: nil)
        flush(context: context)
    }

    /// Like `send`, but skips the encoding if possible.
    ///
    /// The request must not be HEAD.
    private func sendCached(_ response: JSONResponse, _ context: ChannelHandlerContext) {
        state.beginResponse(allowsKeepAlive: allowsKeepAlive)
        let bytes = settings.responseCache.bytes(of: response, closesConnection: state.isLastResponse)
        guard let bytes, let encoderContext else { return send(response, context) }

        endResponse(context) { encoderContext.write(NIOAny(bytes)) }
        flush(context: context)
    }

    @discardableResult
    private func endResponse(
        _ context: ChannelHandlerContext,
        lastWrite: () -> EventLoopFuture<Void>
    ) -> EventLoopFuture<Void> {
        state.responseEnded(at: loop.now)
        resumeReading(context)
        discardUnwantedInput(context)
        let sent = lastWrite()
        sent.assumeIsolated().whenComplete { result in
            switch result {
            case .success: self.finishExchange(context)
            case .failure: self.close()
            }
        }
        return sent
    }

    private func finishExchange(_ context: ChannelHandlerContext) {
        connection.endExchange()
        switch state.responseSent(at: loop.now) {
        case .readNextRequest: resumeReading(context)
        case .linger: context.close(mode: .output, promise: nil)
        case .close: close()
        }
        updateTimer()
    }

    // MARK: Timeouts

    private var deadline: NIODeadline {
        state.deadline(under: settings.limits, isKeptOpen: connection.isKeptOpen)
    }

    /// Reschedules the timer only if the deadline has moved earlier.
    ///
    /// A timer that fires too early reschedules itself. This way, a busy connection does not touch the event loop's
    /// timer queue for each request.
    private func updateTimer() {
        let deadline = deadline
        let scheduledDeadline = timer?.deadline ?? .distantFuture
        guard deadline < scheduledDeadline else { return }

        timer?.task.cancel()
        let task = loop.assumeIsolated().scheduleTask(deadline: deadline) { self.timerFired() }
        timer = Timer(deadline: deadline, task: task)
    }

    private func timerFired() {
        timer = nil
        if deadline <= loop.now {
            close()
        } else {
            updateTimer()
        }
    }

    // MARK: Closing

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        switch event {
        case TLSUserEvent.handshakeCompleted:
            state.handshakeCompleted(at: loop.now)
        case is ChannelShouldQuiesceEvent:
            if state.quiesce() { close() }
        case ChannelEvent.inputClosed:
            connection.markInputClosed(afterWaiting: state.hasWaited(at: loop.now))
            if state.inputClosed() { close() }
        case ChannelEvent.outputClosed:
            // Hide this from the router. Otherwise a late response would make it close a connection that must linger.
            break
        default:
            context.fireUserInboundEventTriggered(event)
        }
        updateTimer()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error {
        case let error as HTTPParserError where state.isReading:
            reject(APIError(error))
        case is HTTPParserError:
            state.ignoreRemainingInput()
        case NIOSSLError.handshakeFailed(.sslError(let errors)) where !errors.contains(.eofDuringHandshake):
            // TCP health checks just close the connection, and so are not counted.
            settings.recorder?.add(RequestRecord(protocolError: .handshakeFailed, on: connection))
            close()
        case NIOSSLError.uncleanShutdown:
            // Many programs close the socket without a TLS shutdown. An `inputClosed` event follows.
            break
        default:
            close()
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        close()
        context.fireChannelInactive()
    }

    /// Always closes both directions.
    ///
    /// When it is canceled, Hummingbird closes only the input, which NIOSSL does not support.
    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        close()
        promise?.succeed()
    }

    /// Closes the connection, making sure that neither the caller nor the router mistakes a truncated body for a
    /// complete one.
    private func close() {
        guard let context, state.phase != .closed else { return }
        connection.markInputClosed(afterWaiting: state.hasWaited(at: loop.now))
        if state.wouldHideTruncation {
            // With a linger time of zero, the kernel sends RST instead of FIN.
            let socket = context.channel as? any SocketOptionProvider
            _ = socket?.setSoLinger(linger(l_onoff: 1, l_linger: 0))
        }
        state.close()
        if state.isBodyIncomplete {
            context.fireErrorCaught(ChannelError.inputClosed)
        }
        context.close(promise: nil)
    }
}

extension APIError {
    fileprivate init(_ error: HTTPParserError) {
        switch error {
        case .headerOverflow: self.init(.requestHeaderFieldsTooLarge, .headTooLarge)
        case .invalidVersion: self.init(.httpVersionNotSupported, .malformedRequest)
        default: self.init(.badRequest, .malformedRequest)
        }
    }
}
