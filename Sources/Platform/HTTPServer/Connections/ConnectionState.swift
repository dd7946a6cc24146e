import NIOCore
import NIOHTTP1

/// The state machine for an HTTP connection.
///
/// It does no I/O. The `ExchangeHandler` feeds it timestamped events and acts on the results.
///
/// A connection normally goes through these phases:
///
///     handshaking → new → readingHead → readingBody → responding → sending → idle → readingHead → …
///
/// This table lists all transitions, except that any phase can move to `closed` on a timeout, an error or a shutdown:
///
///     from                 to            when
///     handshaking          new           the TLS handshake completes (without TLS, a connection starts as new)
///     new, idle            readingHead   the first bytes of a request arrive
///     readingHead          readingBody   the head is complete, even if no body follows
///     idle                 readingBody   a complete head arrived in the same read as the previous request
///     readingBody          responding    the request is complete
///     new … readingBody    responding    we reject a request that violates HTTP (*)
///     responding           sending       the end of the response is written
///     readingBody          sending       likewise, if the router responded before the end of the body (*)
///     sending              idle          the response is fully written to the socket, and the connection stays open
///     sending              lingering     likewise, after a transition marked (*) or after pipelined input
///     sending              finished      likewise, if this was the last response and there is no need to linger
struct ConnectionState {
    enum Phase {
        case handshaking
        /// No request has started yet.
        case new
        /// Between two requests.
        case idle
        case readingHead
        /// A rejection may be sent in this phase, before the body is complete.
        case readingBody
        /// The request is complete, and the response is being produced or streamed.
        case responding
        /// The response is complete, but not all of it has been written to the socket.
        case sending
        /// The last response has been sent, but the caller may still be sending.
        ///
        /// Closing now would reset the connection, and the caller would see a broken pipe instead of the response.
        case lingering
        /// The last response has been sent, and the handler is about to close the connection.
        case finished
        case closed
    }

    /// How to treat the next bytes from the caller.
    enum Input {
        case head
        case body
        case unwanted
    }

    enum AfterResponse {
        case readNextRequest
        case linger
        case close
    }

    /// How long a new connection may take to send its first request during a shutdown.
    ///
    /// That request is probably already in flight, and nginx would not retry it on another node.
    private static let quiescingGrace = TimeAmount.seconds(1)
    /// A caller that closes its side sooner after its request is half-closing, or never wanted the response.
    private static let minTimeout = TimeAmount.milliseconds(250)

    private(set) var phase: Phase
    /// When the phase began or last made progress.
    private var since: NIODeadline
    /// The current request and its response.
    ///
    /// Reset when the connection returns to `idle`.
    private var exchange = Exchange()

    // The socket and the server can change these in any phase.
    private var isInputClosed = false
    private var isQuiescing = false
    private var isWritable = true

    init(usesTLS: Bool, now: NIODeadline) {
        phase = usesTLS ? .handshaking : .new
        since = now
    }

    /// Whether the connection is waiting for a request or for the rest of one.
    var isReading: Bool {
        switch phase {
        case .handshaking, .new, .idle, .readingHead, .readingBody: true
        case .responding, .sending, .lingering, .finished, .closed: false
        }
    }

    /// Whether to read from the socket.
    ///
    /// While a response is streaming, the caller may receive all of it before we learn that it has ended. Its next
    /// request is then legitimate and must wait in the kernel, so we do not read. Once the response has ended
    /// (`sending`), any input is pipelined. We read and discard that input, or each caller that never reads its
    /// response would leave 128 KB in the kernel's receive buffer.
    var allowsReads: Bool { isReading || phase == .sending }

    /// Whether input is being read and discarded.
    ///
    /// This is needed because a caller may send its whole upload before it reads the response.
    var isDiscardingInput: Bool { exchange.ending == .linger && !isReading }

    /// False if the request was rejected or timed out before the router responded.
    var acceptsResponse: Bool { phase == .readingBody || phase == .responding }

    /// Whether closing the connection now would make a truncated response look complete to the caller.
    var wouldHideTruncation: Bool { exchange.isDelimitedByClose && (acceptsResponse || phase == .sending) }

    /// Whether a request's head has been accepted but its body has not been fully received.
    var isBodyIncomplete: Bool { exchange.isBodyIncomplete }

    /// Whether the head of the response has been written.
    var hasResponded: Bool { exchange.hasResponded }

    /// False for a response to HEAD, and for a status that does not allow a body.
    var sendsBody: Bool { exchange.sendsBody }

    // MARK: The request

    mutating func handshakeCompleted(at now: NIODeadline) {
        guard phase == .handshaking else { return }
        enter(.new, at: now)
    }

    /// Records bytes before they are decoded, and throws if the head grows too large.
    mutating func receive(_ bytes: ByteBuffer, at now: NIODeadline) throws(APIError) -> Input {
        switch phase {
        case .handshaking, .new, .idle:
            // Some programs send a line break after a body. It does not start a new request.
            let isStrayLineEnd = bytes.readableBytesView.allSatisfy { "\r\n".utf8.contains($0) }
            if isStrayLineEnd { return .head }
            enter(.readingHead, at: now)
            try exchange.countInput(bytes.readableBytes)
            return .head
        case .readingHead:
            try exchange.countInput(bytes.readableBytes)
            return .head
        case .readingBody:
            try exchange.countInput(bytes.readableBytes)
            return .body
        case .responding, .sending:
            ignoreRemainingInput()
            return .unwanted
        case .lingering:
            // A rejected upload does not time out as long as it makes progress. The exception is a body that the router
            // is still waiting for, because the handler may be holding a slot.
            if !exchange.isBodyAbandoned {
                since = now
            }
            return .unwanted
        case .finished, .closed:
            return .unwanted
        }
    }

    /// Starts an exchange, and throws if the head is invalid.
    mutating func headArrived(
        _ head: HTTPRequestHead,
        isOwnPath: (String) -> Bool,
        at now: NIODeadline
    ) throws(APIError) -> CheckedHead {
        enter(.readingBody, at: now)
        return try exchange.begin(with: head, isOwnPath: isOwnPath)
    }

    /// Returns true, at most once, if the caller is waiting for `100 Continue` before it sends the body.
    mutating func sendContinue() -> Bool {
        exchange.sendContinue()
    }

    /// Records a decoded chunk of the body, and throws if a small body has too many chunks.
    mutating func bodyArrived(byteCount: Int) throws(APIError) {
        try exchange.countChunk(byteCount)
    }

    /// Restarts the timeout for an upload to WeChat.
    ///
    /// Other request bodies have a fixed deadline.
    mutating func uploadProgressed(at now: NIODeadline) {
        since = now
    }

    mutating func requestEnded(hasTrailers: Bool, at now: NIODeadline) {
        // NIO's decoder treats trailers like headers. After `Connection: close`, for example, it rejects the next
        // request, which behind a load balancer may be another caller's.
        if hasTrailers {
            exchange.disableKeepAlive()
        }
        exchange.endRequest()
        enter(.responding, at: now)
    }

    /// Prepares to send our own error response to a request that violates HTTP.
    mutating func rejectRequest() {
        exchange.abandonBody()
        ignoreRemainingInput()
        phase = .responding
    }

    /// Discards all further input, and makes the current response the last one.
    mutating func ignoreRemainingInput() {
        exchange.ignoreRemainingInput()
    }

    // MARK: The response

    mutating func beginResponse(allowsKeepAlive: Bool) {
        if phase == .readingBody {
            ignoreRemainingInput()
        }
        if isQuiescing || !allowsKeepAlive {
            exchange.disableKeepAlive()
        }
        exchange.beginResponse()
    }

    /// See `Exchange.frame`.
    mutating func frame(_ head: inout HTTPResponseHead) {
        exchange.frame(&head)
    }

    /// Whether the connection will close after the current response.
    var isLastResponse: Bool { exchange.ending != .keepAlive }

    mutating func writabilityChanged(to isWritable: Bool, at now: NIODeadline) {
        self.isWritable = isWritable
        since = now
    }

    mutating func responseEnded(at now: NIODeadline) {
        enter(.sending, at: now)
    }

    /// Records that the last byte of the response has been written to the socket, and returns what to do next.
    mutating func responseSent(at now: NIODeadline) -> AfterResponse {
        guard phase == .sending else { return .close }
        let mayStayOpen = !isInputClosed && !isQuiescing

        switch exchange.ending {
        case .keepAlive where mayStayOpen:
            exchange = Exchange()
            enter(.idle, at: now)
            return .readNextRequest
        case .linger where mayStayOpen:
            enter(.lingering, at: now)
            return .linger
        case .keepAlive, .linger, .close:
            enter(.finished, at: now)
            return .close
        }
    }

    // MARK: Timeouts and closing

    /// Returns the time at which to close the connection if nothing else happens.
    /// - Parameter isKeptOpen: See `Connection.keepOpen`. Reading it takes a lock, so it is evaluated only when needed.
    func deadline(under limits: ConnectionLimits, isKeptOpen: @autoclosure () -> Bool) -> NIODeadline {
        switch phase {
        case .handshaking, .readingHead:
            return since + limits.head
        case .new, .idle:
            return since + (isQuiescing ? Self.quiescingGrace : limits.idle)
        case .readingBody:
            return since + (isKeptOpen() ? limits.upload : limits.transfer)
        case .responding where isWritable:
            // We are waiting for the router. Gateway calls have their own timeouts, and no other response takes as long
            // as the idle timeout.
            return isKeptOpen() ? .distantFuture : since + limits.idle
        case .responding, .sending, .lingering, .finished:
            return since + limits.transfer
        case .closed:
            return .distantFuture
        }
    }

    /// Records that the server is shutting down, and returns whether to close immediately.
    mutating func quiesce() -> Bool {
        isQuiescing = true
        return phase == .idle || phase == .lingering
    }

    /// Whether the caller has waited long enough for a response that closing now would mean a timeout.
    func hasWaited(at now: NIODeadline) -> Bool {
        phase == .responding && now - since >= Self.minTimeout
    }

    /// Records that the caller has half-closed the connection, and returns whether to close immediately.
    ///
    /// A caller may half-close right after sending its request and still wait for the response.
    mutating func inputClosed() -> Bool {
        isInputClosed = true
        let isResponsePending = phase == .responding || phase == .sending
        return !isResponsePending
    }

    mutating func close() {
        phase = .closed
    }

    private mutating func enter(_ phase: Phase, at now: NIODeadline) {
        self.phase = phase
        since = now
    }
}
