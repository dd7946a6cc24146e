import HTTPTypes
import KeeperHTTP
import KeeperMessages
import NIOCore
import NIOHTTP1
import NIOSSL
import NIOTLS

/// Lets one request at a time through a connection, and decides when the connection ends.
///
/// It stands behind NIO's decoder and encoder, so it sees the responses of the `ReadHandler` as well as the router's.
/// Nothing is read between the end of a request and the moment when the kernel has taken its response. A caller that
/// never reads therefore holds one response at most.
///
/// A caller that pipelines a request behind one that is still being answered gets that first response, and then the
/// connection closes. NIO's `HTTPServerPipelineHandler` would queue all such requests in memory.
final class ExchangeHandler: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    /// What is the same for all connections of a server.
    struct Settings: Sendable {
        let limits: ConnectionLimits
        let standardHeaders: StandardHeaders
        /// Whether a target is one of our own paths, and so never has a large body.
        let isOwnPath: @Sendable (_ target: String) -> Bool
        /// Whether the node is about to stop, so that callers should connect to another.
        let isDraining: @Sendable () -> Bool
    }

    /// What the next bytes from the caller are.
    enum Input {
        case head
        case body
        case unwanted
    }

    private enum Phase {
        case handshaking
        case idle
        case readingHead
        /// The response may begin in this phase already, if it is a refusal.
        case readingBody
        /// The request is complete, and the response is being made or streamed.
        case responding
        /// The response is complete, but the kernel has not taken all of it.
        case sending
        /// The last response is out, but the caller may still be sending. Closing now would reset the connection, and
        /// the caller would see a broken pipe instead of the response.
        case lingering
        case closed
    }

    private struct Timer {
        let deadline: NIODeadline
        let task: Scheduled<Void>
    }

    /// How long a new connection may take to send its first request during a shutdown.
    ///
    /// That request is probably on its way, and nginx would not send it to another node.
    private static let quiescingGrace = TimeAmount.seconds(1)

    private let connection: Connection
    private let settings: Settings
    private var context: ChannelHandlerContext?

    private var phase: Phase
    /// When the phase began or last made progress.
    private var since: NIODeadline
    private var timer: Timer?
    private var exchange = Exchange()
    /// The pieces of body from one read, joined so that tiny chunks do not each wake the router.
    private var pendingBody: ByteBuffer?
    private var hasPendingRead = false
    /// Whether the caller has sent, or may still send, bytes that we will never look at.
    private var hasUnwantedInput = false
    private var hasServedRequest = false
    private var isInputClosed = false
    private var isQuiescing = false

    init(for connection: Connection, usesTLS: Bool, settings: Settings) {
        self.connection = connection
        self.settings = settings
        phase = usesTLS ? .handshaking : .idle
        since = connection.channel.eventLoop.now
    }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        updateTimer()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        phase = .closed
        timer?.task.cancel()
        timer = nil
        connection.endExchange()
    }

    // MARK: The request

    /// Notes bytes that have not been decoded yet; the `InputFilter` calls this.
    func classifyInput(_ bytes: ByteBuffer) -> Input {
        switch phase {
        case .handshaking, .idle:
            // Some programs send a line end after a body. It begins no request.
            let isStrayLineEnd = bytes.readableBytesView.allSatisfy { "\r\n".utf8.contains($0) }
            if isStrayLineEnd { return .head }
            enter(.readingHead)
        case .readingHead, .readingBody:
            break
        case .responding, .sending:
            ignoreRemainingInput()
            return .unwanted
        case .lingering:
            noteProgress()
            return .unwanted
        case .closed:
            return .unwanted
        }

        do {
            try exchange.countInput(bytes.readableBytes)
        } catch {
            refuse(error)
            return .unwanted
        }
        return phase == .readingHead ? .head : .body
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        do throws(Failure) {
            switch (phase, Self.unwrapInboundIn(data)) {
            case (.idle, .head(let head)), (.readingHead, .head(let head)):
                try begin(head, context)
            case (.readingBody, .body(var bytes)):
                try exchange.countChunk(bytes.readableBytes)
                pendingBody.setOrWriteBuffer(&bytes)
            case (.readingBody, .end):
                exchange.isBodyIncomplete = false
                enter(.responding)
                deliverPendingBody(context)
                context.fireChannelRead(Self.wrapInboundOut(.end(nil)))
            default:
                ignoreRemainingInput()
            }
        } catch {
            refuse(error)
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        if pendingBody != nil, connection.isKeptOpen {
            noteProgress()
        }
        deliverPendingBody(context)
        context.fireChannelReadComplete()
        drainUnwantedInput(context)
        updateTimer()
    }

    func read(context: ChannelHandlerContext) {
        hasPendingRead = true
        resumeReading(context)
    }

    private func begin(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) throws(Failure) {
        enter(.readingBody)
        exchange.sendsBody = head.method != .HEAD
        let request = try CheckedHead(head)
        exchange.begin(with: request, hasSmallChunkedBody: request.isChunked && settings.isOwnPath(request.head.uri))
        // A large body is invited only when the gateway knows who sends it.
        if request.contentLength <= RequestParameters.maxBodyBytes {
            sendContinue(context)
        }
        context.fireChannelRead(Self.wrapInboundOut(.head(request.head)))
    }

    private func deliverPendingBody(_ context: ChannelHandlerContext) {
        guard let bytes = pendingBody else { return }
        pendingBody = nil
        context.fireChannelRead(Self.wrapInboundOut(.body(bytes)))
    }

    private var isReading: Bool {
        switch phase {
        case .handshaking, .idle, .readingHead, .readingBody: true
        case .responding, .sending, .lingering, .closed: false
        }
    }

    private func ignoreRemainingInput() {
        hasUnwantedInput = true
        exchange.keepsAlive = false
    }

    private func resumeReading(_ context: ChannelHandlerContext) {
        guard hasPendingRead, isReading else { return }
        hasPendingRead = false
        context.read()
    }

    /// A caller may send its whole upload before it looks for the response, and the router no longer asks for it.
    private func drainUnwantedInput(_ context: ChannelHandlerContext) {
        if hasUnwantedInput, !isReading {
            context.read()
        }
    }

    // MARK: The response

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        // The router may still answer a request that we have refused meanwhile.
        guard phase == .readingBody || phase == .responding else {
            promise?.fail(ChannelError.outputClosed)
            return
        }
        switch Self.unwrapOutboundIn(data) {
        case .head(let head):
            context.write(Self.wrapOutboundOut(.head(finalize(head))), promise: promise)
        case .body where exchange.sendsBody:
            context.write(data, promise: promise)
        case .body:
            promise?.succeed()
        case .end:
            endResponse(context).cascade(to: promise)
        }
    }

    func flush(context: ChannelHandlerContext) {
        context.flush()
        updateTimer()
    }

    func triggerUserOutboundEvent(context: ChannelHandlerContext, event: Any, promise: EventLoopPromise<Void>?) {
        guard event is Connection.ContinueEvent else {
            context.triggerUserOutboundEvent(event, promise: promise)
            return
        }
        sendContinue(context)
        promise?.succeed()
    }

    private func sendContinue(_ context: ChannelHandlerContext) {
        guard phase == .readingBody, exchange.awaitsContinue, !exchange.hasResponded else { return }
        exchange.awaitsContinue = false
        let head = HTTPResponseHead(version: .http1_1, status: .continue)
        context.writeAndFlush(Self.wrapOutboundOut(.head(head)), promise: nil)
    }

    /// Answers a request that breaks the rules of HTTP; nothing that follows it can be trusted.
    private func refuse(_ failure: Failure) {
        guard let context else { return }
        guard !exchange.hasResponded else { return close() }
        phase = .readingBody
        JSONResponse(failure, in: .english).write { part in
            write(context: context, data: Self.wrapOutboundOut(part), promise: nil)
        }
        flush(context: context)
    }

    private func finalize(_ head: HTTPResponseHead) -> HTTPResponseHead {
        if phase == .readingBody {
            ignoreRemainingInput()
        }
        if isQuiescing || settings.isDraining() {
            exchange.keepsAlive = false
        }
        exchange.hasResponded = true
        exchange.sendsBody = exchange.sendsBody && head.status.mayHaveResponseBody

        var head = head
        settings.standardHeaders.add(to: &head.headers)
        if !exchange.keepsAlive {
            head.headers.add(name: "Connection", value: "close")
        }
        // The encoder sends a body of unknown length in chunks, unless it is told that the caller cannot read them.
        if exchange.version == .http1_0, !head.headers.contains(name: "Content-Length") {
            head.version = .http1_0
        }
        return head
    }

    private func endResponse(_ context: ChannelHandlerContext) -> EventLoopFuture<Void> {
        enter(.sending)
        drainUnwantedInput(context)
        let sent = context.write(Self.wrapOutboundOut(.end(nil)))
        sent.assumeIsolated().whenComplete { result in
            switch result {
            case .success: self.finishExchange(context)
            case .failure: self.close()
            }
        }
        return sent
    }

    private func finishExchange(_ context: ChannelHandlerContext) {
        guard phase == .sending else { return }
        hasServedRequest = true
        if isInputClosed || isQuiescing {
            close()
        } else if exchange.keepsAlive {
            exchange = Exchange()
            connection.endExchange()
            enter(.idle)
        } else if hasUnwantedInput {
            enter(.lingering)
            context.close(mode: .output, promise: nil)
        } else {
            close()
        }
        updateTimer()
        resumeReading(context)
    }

    // MARK: Time and closing

    private func enter(_ phase: Phase) {
        self.phase = phase
        noteProgress()
    }

    private func noteProgress() {
        since = connection.channel.eventLoop.now
    }

    private var deadline: NIODeadline {
        let limits = settings.limits
        switch phase {
        case .idle: return since + (isQuiescing ? Self.quiescingGrace : limits.idle)
        case .handshaking, .readingHead: return since + limits.head
        case .readingBody: return since + (connection.isKeptOpen ? limits.upload : limits.transfer)
        case .responding where !connection.channel.isWritable: return since + limits.transfer
        case .sending, .lingering: return since + limits.transfer
        // Whatever makes a response has a timeout of its own.
        case .responding, .closed: return .distantFuture
        }
    }

    /// The timer only ever moves to an earlier time; if it fires too early, it sets itself again.
    ///
    /// So a busy connection never touches the event loop's queue of timers.
    private func updateTimer() {
        let deadline = deadline
        let scheduledDeadline = timer?.deadline ?? .distantFuture
        guard deadline < scheduledDeadline else { return }

        timer?.task.cancel()
        let task = connection.channel.eventLoop.assumeIsolated().scheduleTask(deadline: deadline) { self.timerFired() }
        timer = Timer(deadline: deadline, task: task)
    }

    private func timerFired() {
        timer = nil
        if deadline <= connection.channel.eventLoop.now {
            close()
        } else {
            updateTimer()
        }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        noteProgress()
        updateTimer()
        context.fireChannelWritabilityChanged()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        switch event {
        case TLSUserEvent.handshakeCompleted where phase == .handshaking:
            enter(.idle)
            updateTimer()
        case is ChannelShouldQuiesceEvent:
            isQuiescing = true
            let isBetweenRequests = phase == .idle && hasServedRequest
            if isBetweenRequests || phase == .lingering {
                close()
            }
            updateTimer()
        case ChannelEvent.inputClosed:
            // A caller may close its side as soon as it has sent the request, and still wait for the response.
            isInputClosed = true
            if phase != .responding, phase != .sending {
                close()
            }
        default:
            context.fireUserInboundEventTriggered(event)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error {
        case let error as HTTPParserError where isReading:
            refuse(Failure(error))
        case is HTTPParserError:
            ignoreRemainingInput()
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

    private func close() {
        guard let context, phase != .closed else { return }
        phase = .closed
        // Without an error, the router would take the part of a body that has arrived for all of it.
        if exchange.isBodyIncomplete {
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
