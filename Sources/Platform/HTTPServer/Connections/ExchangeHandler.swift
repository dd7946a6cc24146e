import Glibc
import HTTPTypes
import Localization
import NIOCore
import NIOHTTP1
import NIOSSL
import NIOTLS

/// Lets one request at a time through a connection, and ends the connection when its `ConnectionState` says so.
///
/// It stands behind NIO's decoder and encoder, so it sees the responses of the `ReadHandler` as well as the router's.
/// No request is decoded between the end of another and the moment when the kernel has taken its response. A caller
/// that never reads therefore holds one response at most.
///
/// A caller that pipelines a request behind one that is still being answered gets that first response, and then the
/// connection closes. NIO's `HTTPServerPipelineHandler` would queue all such requests in memory.
final class ExchangeHandler: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = RequestPart
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    /// A part of a request that has passed the checks.
    enum RequestPart {
        case head(CheckedHead)
        case body(ByteBuffer)
        case end
    }

    /// What is the same for all connections of a server.
    struct Settings: Sendable {
        var limits: ConnectionLimits
        let standardHeaders: StandardHeaders
        /// Whether a target is one of our own paths, and so never has an upload for WeChat.
        let isOwnPath: @Sendable (_ target: String) -> Bool
        /// Whether the node is about to stop, so that callers should connect to another.
        let isDraining: @Sendable () -> Bool
    }

    private struct Timer {
        let deadline: NIODeadline
        let task: Scheduled<Void>
    }

    private let connection: Connection
    private let loop: any EventLoop
    private let settings: Settings
    private var context: ChannelHandlerContext?

    private var state: ConnectionState
    private var timer: Timer?
    /// The pieces of body from one read, joined so that tiny chunks do not each wake the router.
    private var pendingBody: ByteBuffer?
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
        state.close()
        timer?.task.cancel()
        timer = nil
        connection.endExchange()
    }

    // MARK: The request

    /// Notes bytes that have not been decoded yet; the `InputFilter` calls this.
    func classifyInput(_ bytes: ByteBuffer) -> ConnectionState.Input {
        do {
            return try state.receive(bytes, at: loop.now)
        } catch {
            refuse(error)
            return .unwanted
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        do throws(Failure) {
            switch (state.phase, unwrapInboundIn(data)) {
            case (.idle, .head(let head)), (.readingHead, .head(let head)):
                try beginRequest(head, context)
            case (.readingBody, .body(var bytes)):
                try state.bodyArrived(byteCount: bytes.readableBytes)
                pendingBody.setOrWriteBuffer(&bytes)
            case (.readingBody, .end):
                state.requestEnded(at: loop.now)
                deliverPendingBody(context)
                context.fireChannelRead(wrapInboundOut(.end))
            default:
                state.ignoreRemainingInput()
            }
        } catch {
            refuse(error)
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

    private func beginRequest(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) throws(Failure) {
        let request = try state.headArrived(head, isOwnPath: settings.isOwnPath, at: loop.now)
        // A large body is invited only when its handler is ready for it.
        if request.contentLength <= RequestParameters.maxBodyBytes {
            inviteBody(context)
        }
        context.fireChannelRead(wrapInboundOut(.head(request)))
    }

    private func inviteBody(_ context: ChannelHandlerContext) {
        guard state.inviteBody() else { return }
        let head = HTTPResponseHead(version: .http1_1, status: .continue)
        context.writeAndFlush(wrapOutboundOut(.head(head)), promise: nil)
    }

    private func deliverPendingBody(_ context: ChannelHandlerContext) {
        guard let bytes = pendingBody else { return }
        pendingBody = nil
        context.fireChannelRead(wrapInboundOut(.body(bytes)))
    }

    private func resumeReading(_ context: ChannelHandlerContext) {
        guard hasPendingRead, state.allowsReads else { return }
        hasPendingRead = false
        context.read()
    }

    /// Asks for the input that the router no longer asks for.
    ///
    /// NIOSSL tells us nothing of a read that brings only part of a record. It asks for the rest by itself, but only
    /// if `autoRead` is off.
    private func discardUnwantedInput(_ context: ChannelHandlerContext) {
        guard state.isDiscardingInput else { return }
        try? context.channel.syncOptions?.setOption(.autoRead, value: false)
        context.read()
    }

    // MARK: The response

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard state.acceptsResponse else {
            promise?.fail(ChannelError.outputClosed)
            return
        }
        switch unwrapOutboundIn(data) {
        case .head(var head):
            settings.standardHeaders.add(to: &head.headers)
            state.beginResponse(with: &head, isDraining: settings.isDraining())
            context.write(wrapOutboundOut(.head(head)), promise: promise)
        case .body where state.sendsBody:
            context.write(data, promise: promise)
        case .body:
            promise?.succeed()
        case .end:
            endResponse(context).cascade(to: promise)
        }
    }

    func triggerUserOutboundEvent(context: ChannelHandlerContext, event: Any, promise: EventLoopPromise<Void>?) {
        guard event is Connection.ContinueEvent else {
            context.triggerUserOutboundEvent(event, promise: promise)
            return
        }
        inviteBody(context)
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

    /// Answers a request that breaks the rules of HTTP; nothing that follows it can be trusted.
    private func refuse(_ failure: Failure) {
        guard let context else { return }
        guard !state.hasResponded else { return close() }
        state.refuseRequest()
        JSONResponse(failure, in: .english).write { part in
            write(context: context, data: wrapOutboundOut(part), promise: nil)
        }
        flush(context: context)
    }

    private func endResponse(_ context: ChannelHandlerContext) -> EventLoopFuture<Void> {
        state.responseEnded(at: loop.now)
        resumeReading(context)
        discardUnwantedInput(context)
        let sent = context.write(wrapOutboundOut(.end(nil)))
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

    // MARK: Time

    private var deadline: NIODeadline {
        state.deadline(under: settings.limits, isKeptOpen: connection.isKeptOpen)
    }

    /// The timer only ever moves to an earlier time; if it fires too early, it sets itself again.
    ///
    /// So a busy connection never touches the event loop's queue of timers.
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
            connection.noteInputClosed()
            if state.inputClosed() { close() }
        case ChannelEvent.outputClosed:
            // If the router knew, a late response would make it close a connection that has to linger.
            break
        default:
            context.fireUserInboundEventTriggered(event)
        }
        updateTimer()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error {
        case let error as HTTPParserError where state.isReading:
            refuse(Failure(error))
        case is HTTPParserError:
            state.ignoreRemainingInput()
        case NIOSSLError.uncleanShutdown:
            // Many programs close without ending TLS first. The event `inputClosed` follows.
            break
        default:
            close()
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        close()
        context.fireChannelInactive()
    }

    /// Hummingbird closes only the input when it is canceled, which NIOSSL does not support.
    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        close()
        promise?.succeed()
    }

    /// Ends the connection so that neither side takes the part of a body that it has received for all of it.
    private func close() {
        guard let context, state.phase != .closed else { return }
        if state.wouldHideTruncation {
            // With no time to linger, the kernel sends a reset instead of the usual end.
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

extension Failure {
    fileprivate init(_ error: HTTPParserError) {
        switch error {
        case .headerOverflow: self.init(.requestHeaderFieldsTooLarge, .headTooLarge)
        case .invalidVersion: self.init(.httpVersionNotSupported, .malformedRequest)
        default: self.init(.badRequest, .malformedRequest)
        }
    }
}
