import HummingbirdCore
import Logging
import NIOCore
import NIOHTTP1
import NIOSSL

/// The channel pipeline of each incoming connection.
///
///     ProtocolCheck → NIOSSL → RecordSplitter → InputFilter → NIOHTTP1
///         → ExchangeHandler → RouterHandover → router
///
/// Unlike Hummingbird's own `HTTP1Channel`, it serves reads on the event loop, at less than half the cost of a route.
///
/// The handlers call `wrapInboundOut` and similar methods on `self`. If you call them on `Self`, as NIO's examples do,
/// they are not specialized, and every part of every request goes through several dynamic casts.
struct KeeperChannel: HTTPChannelHandler {
    typealias Value = RouterHandover.RoutedChannel

    /// The size of one socket read.
    ///
    /// It is small because every connection retains its buffer, and because it limits how much one caller can make us
    /// parse before other connections get a turn.
    private static let readSize = 4096

    let responder: Responder
    let connections: ConnectionTable
    let settings: ExchangeHandler.Settings
    let tls: ServerTLS?
    let log: RequestLog

    /// Builds the pipeline.
    ///
    /// The result succeeds when the first request needs the router, and fails if the connection closes before that.
    /// So a channel initializer must not wait for it, as the one in Hummingbird's server would.
    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
        let routed = channel.eventLoop.makePromise(of: Value.self)
        let connection = Connection(channel)
        do {
            try channel.syncOptions?.setOption(.allowRemoteHalfClosure, value: true)
            try channel.syncOptions?.setOption(.maxMessagesPerRead, value: 1)
            try channel.syncOptions?.setOption(
                .recvAllocator,
                value: FixedSizeRecvByteBufferAllocator(capacity: Self.readSize)
            )
            // A socket has no address if it was reset before we accepted it, as when a load balancer gives up on a
            // frozen node. Its request is still readable, but can be neither attributed nor answered.
            guard channel.remoteAddress != nil else { throw ChannelError.eof }
            try addHandlers(for: connection)
            try channel.pipeline.syncOperations.addHandler(RouterHandover(fulfilling: routed))
        } catch {
            routed.fail(error)
            channel.close(promise: nil)
            return routed.futureResult
        }

        let closedCount = connections.add(connection)
        if closedCount > 0 {
            log.warn(.connectionsClosed(count: closedCount))
        }
        return routed.futureResult
    }

    @concurrent
    func handle(value: Value, logger: Logger) async {
        await handleHTTP(asyncChannel: value, logger: logger)
    }

    /// Adds all handlers that come before the router.
    func addHandlers(for connection: Connection) throws {
        let pipeline = connection.channel.pipeline.syncOperations
        let protocolCheck = ProtocolCheck(expectsTLS: tls != nil) { [log, recorder = settings.recorder] mismatch in
            log.warn(mismatch)
            recorder?.add(RequestRecord(protocolError: mismatch, on: connection))
        }
        try pipeline.addHandler(protocolCheck)
        if let tls {
            try pipeline.addHandler(NIOSSLServerHandler(context: tls.context))
            try pipeline.addHandler(RecordSplitter())
        }

        var decoderLimits = NIOHTTPDecoderLimitConfiguration()
        decoderLimits.maxHeaderFieldCount = CheckedHead.maxHeaderCount
        let encoder = HTTPResponseEncoder()
        let exchanges = ExchangeHandler(for: connection, usesTLS: tls != nil, settings: settings)
        try pipeline.addHandler(InputFilter(for: exchanges))
        try pipeline.addHandler(encoder)
        try pipeline.addHandler(ByteToMessageHandler(HTTPRequestDecoder(limitConfiguration: decoderLimits)))
        try pipeline.addHandler(exchanges)
        exchanges.encoderContext = try pipeline.context(handler: encoder)
    }
}
