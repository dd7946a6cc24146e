import Certificates
import KeeperCore
import NIOCore

/// The end of a connection's pipeline: the queue of requests that wait for replies.
///
/// Redis answers in order, and a reply does not name its command. So a request stays in the queue until its reply
/// comes, even if its caller has given up, and an overdue reply ends the connection.
final class RedisChannelHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer
    typealias Caller = CheckedContinuation<Result<[RedisReply], StoreError>, Never>

    private struct Request {
        let commandCount: Int
        let deadline: Deadline
        let timer: Scheduled<Void>
        let promise: EventLoopPromise<Result<[RedisReply], StoreError>>
        var replies: [RedisReply] = []
    }

    private static let mostRequests = 4096
    /// A command may have spent most of its time waiting for this connection, which is no reason to end it.
    private static let leastPatience = Duration.milliseconds(500)

    /// Called for each published message; set before `SUBSCRIBE`.
    var onMessage: (() -> Void)?
    /// Why the connection has ended; nil while it is open.
    private(set) var end: StoreError?

    private let decoder = RedisReplyDecoder()
    private var requests = CircularBuffer<Request>()
    private var context: ChannelHandlerContext?

    /// Writes at least one command, and resumes the caller exactly once.
    func send(_ commands: [RedisCommand], before deadline: Deadline, for caller: Caller) {
        guard end == nil, let context else { return caller.resume(returning: .failure(end ?? .closed)) }
        guard .now < deadline, requests.count < Self.mostRequests else {
            return caller.resume(returning: .failure(.timedOut))
        }
        var buffer = context.channel.allocator.buffer(capacity: 1024)
        for command in commands { buffer.writeCommand(command) }
        let (loop, timeLeft) = (context.eventLoop, deadline - .now)
        let promise = loop.makePromise(of: Result<[RedisReply], StoreError>.self)
        let timeout = loop.scheduleTask(in: TimeAmount(timeLeft)) { promise.succeed(.failure(.timedOut)) }
        promise.futureResult.whenSuccess { result in
            timeout.cancel()
            caller.resume(returning: result)
        }
        let timer = loop.assumeIsolated().scheduleTask(in: TimeAmount(max(timeLeft, Self.leastPatience))) {
            self.close(because: .noAnswer)
        }
        requests.append(Request(commandCount: commands.count, deadline: deadline, timer: timer, promise: promise))
        context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
    }

    /// Ends the connection.
    ///
    /// Commands that were sent may still run, so they fail with `timedOut`.
    func close(because reason: ConnectionFailure = .closed) {
        end = end ?? .unreachable(reason)
        while let request = requests.popFirst() {
            request.timer.cancel()
            request.promise.succeed(.failure(.timedOut))
        }
        context.take()?.close(promise: nil)
    }

    private func deliver(_ reply: RedisReply) {
        if let onMessage, reply[0].text == "message" { return onMessage() }
        guard !requests.isEmpty else {
            // A Redis that is full or in protected mode says so unasked.
            if case .error(let line) = reply { end = end ?? .rejected(StoreRefusal(redisError: line)) }
            return close(because: .unexpectedReply)
        }
        requests[requests.startIndex].replies.append(reply)
        guard let request = requests.first, request.replies.count == request.commandCount else { return }
        requests.removeFirst()
        request.timer.cancel()
        // NIO's timers stand still while the machine is suspended; the deadline's clock does not.
        request.promise.succeed(.now < request.deadline ? .success(request.replies) : .failure(.timedOut))
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        do {
            try decoder.feed(unwrapInboundIn(data))
            while let reply = try decoder.next() { deliver(reply) }
        } catch {
            close(because: .unexpectedReply)
        }
    }

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }
    func handlerRemoved(context: ChannelHandlerContext) { close() }
    func channelInactive(context: ChannelHandlerContext) { close() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        let tlsFailure = TLSFailure(error, in: context.pipeline)
        close(because: tlsFailure?.connectionFailure ?? .systemError(Excerpt("\(error)")))
    }
}
