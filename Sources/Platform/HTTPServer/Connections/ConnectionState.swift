import NIOCore
import NIOHTTP1

/// Where a connection stands between requests and responses, and what follows from that.
///
/// It only decides. The `ExchangeHandler` tells it what happens and when, and carries out what it returns.
///
/// The usual way of a connection is:
///
///     handshaking → new → readingHead → readingBody → responding → sending → idle → readingHead → …
///
/// These are all the edges, except that any phase goes to `closed` on a timeout, an error or a shutdown:
///
///     from                 to            when
///     handshaking          new           TLS is set up; without TLS, a connection begins as new
///     new, idle            readingHead   the first bytes of a request arrive
///     readingHead          readingBody   the head is complete, even if no body follows
///     idle                 readingBody   a whole head came in the same read as the request before it
///     readingBody          responding    the request is complete
///     new … readingBody    responding    we refuse a request that breaks the rules of HTTP (*)
///     responding           sending       the end of the response is written
///     readingBody          sending       the same, if the router has answered before the end of the body (*)
///     sending              idle          the kernel has taken the response, and the exchange is not the last
///     sending              lingering     the same, after one of the edges with (*), or after pipelined input
///     sending              finished      the same, if the exchange is the last and nothing is left to wait for
struct ConnectionState {
    enum Phase {
        case handshaking
        /// No request has begun yet.
        case new
        /// Between two requests.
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
        /// The last response is out, and the handler is about to close the connection.
        case finished
        case closed
    }

    /// What the next bytes from the caller are.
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
    /// That request is probably on its way, and nginx would not send it to another node.
    private static let quiescingGrace = TimeAmount.seconds(1)

    private(set) var phase: Phase
    /// When the phase began or last made progress.
    private var since: NIODeadline
    /// The current request and its response; a new one takes its place on the way to `idle`.
    private var exchange = Exchange()

    // These come from the socket and the server, and can change in any phase.
    private var isInputClosed = false
    private var isQuiescing = false
    private var isWritable = true

    init(usesTLS: Bool, now: NIODeadline) {
        phase = usesTLS ? .handshaking : .new
        since = now
    }

    /// Whether a request is wanted, or the rest of one.
    var isReading: Bool {
        switch phase {
        case .handshaking, .new, .idle, .readingHead, .readingBody: true
        case .responding, .sending, .lingering, .finished, .closed: false
        }
    }

    /// Whether the socket may be read.
    ///
    /// While a response is being streamed, the caller may have all of it before we know that it has ended, and then
    /// its next request must wait in the kernel. Once it has ended, input can only be pipelined. That is read and
    /// dropped, or each caller that never reads would leave 128 KB in the kernel's receive buffer.
    var allowsReads: Bool { isReading || phase == .sending }

    /// Whether input is read only to be dropped: a caller may send its whole upload before it looks for the response.
    var isDiscardingInput: Bool { exchange.ending == .linger && !isReading }

    /// False if the router answers a request that has been refused or has timed out meanwhile.
    var acceptsResponse: Bool { phase == .readingBody || phase == .responding }

    /// Whether a caller whose connection ended now would take a part of the response for all of it.
    var wouldHideTruncation: Bool { exchange.isDelimitedByClose && (acceptsResponse || phase == .sending) }

    /// True from the head of an accepted request to its end.
    var isBodyIncomplete: Bool { exchange.isBodyIncomplete }

    /// Whether the head of the response has been written.
    var hasResponded: Bool { exchange.hasResponded }

    /// False for a response to HEAD, and for a status that has no body.
    var sendsBody: Bool { exchange.sendsBody }

    // MARK: The request

    mutating func handshakeCompleted(at now: NIODeadline) {
        guard phase == .handshaking else { return }
        enter(.new, at: now)
    }

    /// Notes bytes that have not been decoded yet; throws if they would make a head too large.
    mutating func receive(_ bytes: ByteBuffer, at now: NIODeadline) throws(Failure) -> Input {
        switch phase {
        case .handshaking, .new, .idle:
            // Some programs send a line end after a body. It begins no request.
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
            // A refused upload may take as long as it likes, unless the router waits for it and may hold a slot.
            if !exchange.isBodyAbandoned {
                since = now
            }
            return .unwanted
        case .finished, .closed:
            return .unwanted
        }
    }

    /// Throws if the request must be refused for its head.
    mutating func headArrived(
        _ head: HTTPRequestHead,
        isOwnPath: (String) -> Bool,
        at now: NIODeadline
    ) throws(Failure) -> CheckedHead {
        enter(.readingBody, at: now)
        return try exchange.begin(with: head, isOwnPath: isOwnPath)
    }

    /// Returns true once, if the caller is waiting for `100 Continue` before it sends the body.
    mutating func inviteBody() -> Bool {
        exchange.inviteBody()
    }

    /// Notes a decoded piece of the body; throws if a small body has too many chunks.
    mutating func bodyArrived(byteCount: Int) throws(Failure) {
        try exchange.countChunk(byteCount)
    }

    /// Gives an upload to WeChat more time; other bodies have a time for the whole.
    mutating func uploadProgressed(at now: NIODeadline) {
        since = now
    }

    mutating func requestEnded(at now: NIODeadline) {
        exchange.endRequest()
        enter(.responding, at: now)
    }

    /// Makes way for our own response to a request that breaks the rules of HTTP.
    mutating func refuseRequest() {
        exchange.abandonBody()
        ignoreRemainingInput()
        phase = .responding
    }

    /// Drops all further input, and makes the current response the last one.
    mutating func ignoreRemainingInput() {
        exchange.ignoreRemainingInput()
    }

    // MARK: The response

    mutating func beginResponse(with head: inout HTTPResponseHead, isDraining: Bool) {
        if phase == .readingBody {
            ignoreRemainingInput()
        }
        if isQuiescing || isDraining {
            exchange.makeLast()
        }
        exchange.respond(with: &head)
    }

    mutating func writabilityChanged(to isWritable: Bool, at now: NIODeadline) {
        self.isWritable = isWritable
        since = now
    }

    mutating func responseEnded(at now: NIODeadline) {
        enter(.sending, at: now)
    }

    /// The kernel has taken the last byte of the response.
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

    // MARK: Time and closing

    /// When to give up on the connection if nothing happens.
    /// - Parameter isKeptOpen: see `Connection.keepOpen`; it takes a lock, so it is evaluated only where it matters.
    func deadline(under limits: ConnectionLimits, isKeptOpen: @autoclosure () -> Bool) -> NIODeadline {
        switch phase {
        case .handshaking, .readingHead:
            return since + limits.head
        case .new, .idle:
            return since + (isQuiescing ? Self.quiescingGrace : limits.idle)
        case .readingBody:
            return since + (isKeptOpen() ? limits.upload : limits.transfer)
        case .responding where isWritable:
            // We wait for the router. A call has timeouts of its own, and no other response takes this long.
            return isKeptOpen() ? .distantFuture : since + limits.idle
        case .responding, .sending, .lingering, .finished:
            return since + limits.transfer
        case .closed:
            return .distantFuture
        }
    }

    /// Notes that the server shuts down, and returns whether to close at once.
    mutating func quiesce() -> Bool {
        isQuiescing = true
        return phase == .idle || phase == .lingering
    }

    /// Notes that the caller has closed its side, and returns whether to close at once.
    ///
    /// A caller may do that as soon as it has sent the request, and still wait for the response.
    mutating func inputClosed() -> Bool {
        isInputClosed = true
        let owesResponse = phase == .responding || phase == .sending
        return !owesResponse
    }

    mutating func close() {
        phase = .closed
    }

    private mutating func enter(_ phase: Phase, at now: NIODeadline) {
        self.phase = phase
        since = now
    }
}
