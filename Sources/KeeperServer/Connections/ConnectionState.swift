import KeeperHTTP
import NIOCore
import NIOHTTP1

/// Where a connection stands between requests and responses, and what follows from that.
///
/// It only decides. The `ExchangeHandler` tells it what happens and when, and carries out what it returns.
///
///     handshaking → idle → readingHead → readingBody → responding → sending → lingering → closed
///                    ↑                                                 │
///                    └─────────────────────────────────────────────────┘
struct ConnectionState {
    enum Phase {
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
    var exchange = Exchange()

    /// When the phase began or last made progress.
    private var since: NIODeadline
    /// Whether the caller has sent, or may still send, bytes that we will never look at.
    private var hasUnwantedInput = false
    /// Whether we have refused a request in the middle of a body that the router still waits for.
    private var hasAbandonedBody = false
    private var hasServedRequest = false
    private var isInputClosed = false
    private var isQuiescing = false
    private var isWritable = true

    init(usesTLS: Bool, now: NIODeadline) {
        phase = usesTLS ? .handshaking : .idle
        since = now
    }

    /// Whether a request is wanted, or the rest of one.
    var isReading: Bool {
        switch phase {
        case .handshaking, .idle, .readingHead, .readingBody: true
        case .responding, .sending, .lingering, .closed: false
        }
    }

    /// Whether the socket may be read.
    ///
    /// While a response is being streamed, the caller may have all of it before we know that it has ended, and then
    /// its next request must wait in the kernel. Once it has ended, input can only be pipelined. That is read and
    /// dropped, or each caller that never reads would leave 128 KB in the kernel's receive buffer.
    var allowsReads: Bool { isReading || phase == .sending }

    /// Whether input is read only to be dropped: a caller may send its whole upload before it looks for the response.
    var isDiscardingInput: Bool { hasUnwantedInput && !isReading }

    /// False if the router answers a request that has been refused or has timed out meanwhile.
    var acceptsResponse: Bool { phase == .readingBody || phase == .responding }

    /// Whether a caller whose connection ended now would take a part of the response for all of it.
    var wouldHideTruncation: Bool { exchange.isDelimitedByClose && (acceptsResponse || phase == .sending) }

    // MARK: The request

    mutating func handshakeCompleted(at now: NIODeadline) {
        guard phase == .handshaking else { return }
        enter(.idle, at: now)
    }

    /// Notes bytes that have not been decoded yet; throws if they would make a head too large.
    mutating func receive(_ bytes: ByteBuffer, at now: NIODeadline) throws(Failure) -> Input {
        switch phase {
        case .handshaking, .idle:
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
            if !hasAbandonedBody {
                since = now
            }
            return .unwanted
        case .closed:
            return .unwanted
        }
    }

    mutating func headArrived(at now: NIODeadline) {
        enter(.readingBody, at: now)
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
        hasAbandonedBody = exchange.isBodyIncomplete
        ignoreRemainingInput()
        phase = .responding
    }

    /// Makes the current response the last one.
    mutating func ignoreRemainingInput() {
        hasUnwantedInput = true
        exchange.keepsAlive = false
    }

    // MARK: The response

    mutating func beginResponse(with head: inout HTTPResponseHead, isDraining: Bool) {
        if phase == .readingBody {
            ignoreRemainingInput()
        }
        if isQuiescing || isDraining {
            exchange.keepsAlive = false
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
        hasServedRequest = true
        let mayStayOpen = !isInputClosed && !isQuiescing

        if mayStayOpen, exchange.keepsAlive {
            exchange = Exchange()
            enter(.idle, at: now)
            return .readNextRequest
        }
        enter(.lingering, at: now)
        return mayStayOpen && hasUnwantedInput ? .linger : .close
    }

    // MARK: Time and closing

    /// When to give up on the connection if nothing happens.
    /// - Parameter isKeptOpen: see `Connection.keepOpen`; it takes a lock, so it is evaluated only where it matters.
    func deadline(under limits: ConnectionLimits, isKeptOpen: @autoclosure () -> Bool) -> NIODeadline {
        switch phase {
        case .handshaking, .readingHead:
            return since + limits.head
        case .idle:
            return since + (isQuiescing ? Self.quiescingGrace : limits.idle)
        case .readingBody:
            return since + (isKeptOpen() ? limits.upload : limits.transfer)
        case .responding where isWritable:
            // We wait for the router. A call has timeouts of its own, and no other response takes this long.
            return isKeptOpen() ? .distantFuture : since + limits.idle
        case .responding, .sending, .lingering:
            return since + limits.transfer
        case .closed:
            return .distantFuture
        }
    }

    /// Notes that the server shuts down, and returns whether to close at once.
    mutating func quiesce() -> Bool {
        isQuiescing = true
        let isBetweenRequests = phase == .idle && hasServedRequest
        return isBetweenRequests || phase == .lingering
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
