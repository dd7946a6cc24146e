import Basics
import Certificates
import NIOCore

/// A channel handler that matches replies to pending requests.
///
/// Redis replies in order, and a reply does not identify its command. So a request stays in the queue until its reply
/// arrives, even if its caller has timed out, and an overdue reply closes the connection.
final class RedisChannelHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer
    typealias Outcome = Result<[RedisReply], RedisError>

    /// Commands that were written together.
    private struct Request {
        let commandCount: Int
        let deadline: ContinuousClock.Instant
        /// Closes the connection when the replies are overdue.
        let watchdog: Scheduled<Void>
        let promise: EventLoopPromise<Outcome>
        var replies: [RedisReply] = []

        func finish(with outcome: Outcome) {
            watchdog.cancel()
            promise.succeed(outcome)
        }
    }

    private static let maxRequests = 4096
    /// The minimum time that the server gets to reply, however close the deadline is.
    ///
    /// A command may have used up most of its timeout waiting to connect. That should not close the connection.
    private static let minReplyTime = Duration.milliseconds(500)

    /// Called for each published message.
    ///
    /// Set it before sending `SUBSCRIBE`.
    var onMessage: (() -> Void)?
    /// Why the connection was closed, or nil while it is open.
    private(set) var closeReason: RedisError?

    private let decoder = RedisReplyDecoder()
    private var requests = CircularBuffer<Request>()
    /// Nil once the connection is closed.
    private var context: ChannelHandlerContext?

    /// Writes one or more commands.
    ///
    /// If this throws, nothing was written.
    ///
    /// - Returns: A future that never fails, and may complete after the deadline.
    func send(
        _ commands: [RedisCommand],
        before deadline: ContinuousClock.Instant
    ) throws(RedisError) -> EventLoopFuture<Outcome> {
        guard let context else { throw closeReason ?? .closed }
        let timeLeft = deadline - .now
        guard timeLeft > .zero else { throw .timedOut }
        guard requests.count < Self.maxRequests else { throw .timedOut }

        let replyTime = TimeAmount(max(timeLeft, Self.minReplyTime))
        let watchdog = context.eventLoop.assumeIsolated().scheduleTask(in: replyTime) {
            self.close(because: .noResponse)
        }
        let promise = context.eventLoop.makePromise(of: Outcome.self)
        requests.append(Request(commandCount: commands.count, deadline: deadline, watchdog: watchdog, promise: promise))

        var buffer = context.channel.allocator.buffer(capacity: 1024)
        for command in commands {
            buffer.writeCommand(command)
        }
        context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
        return promise.futureResult
    }

    /// Closes the connection, unless it is already closed.
    ///
    /// Commands that were sent may still run, so they fail with `timedOut` regardless of `reason`.
    func close(because reason: RedisError) {
        guard let context else { return }
        self.context = nil
        closeReason = reason

        while let request = requests.popFirst() {
            request.finish(with: .failure(.timedOut))
        }
        context.close(promise: nil)
    }

    // MARK: Channel events

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        close(because: .closed)
    }

    func channelInactive(context: ChannelHandlerContext) {
        close(because: .closed)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let failure = TLSFailure(error, in: context.pipeline) {
            close(because: .tls(failure))
        } else {
            close(because: RedisError(socketError: error))
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        do {
            try decoder.feed(unwrapInboundIn(data))
            while let reply = try decoder.next() {
                deliver(reply)
            }
        } catch {
            close(because: error)
        }
    }

    // MARK: Replies

    private func deliver(_ reply: RedisReply) {
        // A published message can arrive between a command and its reply, so only its first element identifies it.
        if let onMessage, reply[0].text == "message" {
            onMessage()
        } else if requests.isEmpty {
            close(afterUnsolicited: reply)
        } else {
            addToOldestRequest(reply)
        }
    }

    private func addToOldestRequest(_ reply: RedisReply) {
        let oldest = requests.startIndex
        requests[oldest].replies.append(reply)
        guard requests[oldest].replies.count == requests[oldest].commandCount else { return }

        // Unlike the deadline's clock, NIO's timers do not advance while the machine is suspended. So a reply can be
        // late even though no timer has fired.
        let request = requests.removeFirst()
        let isInTime = ContinuousClock.now < request.deadline
        request.finish(with: isInTime ? .success(request.replies) : .failure(.timedOut))
    }

    private func close(afterUnsolicited reply: RedisReply) {
        // Redis sends an unsolicited error if it has too many clients or is in protected mode.
        if case .error(let text) = reply {
            close(because: .errorReply(Secret(text)))
        } else {
            close(because: .protocolViolation)
        }
    }
}
