import HummingbirdCore
import NIOCore
import NIOHTTP1
import NIOHTTPTypes
import NIOHTTPTypesHTTP1

/// Sets up Hummingbird's end of the pipeline the first time a request needs the router.
///
/// Connections that only read tokens never need it, which matters because PHP opens a new connection for every read.
final class RouterHandover: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias RoutedChannel = NIOAsyncChannel<HTTPRequestPart, HTTPResponsePart>

    /// Nil once it has been fulfilled.
    private var promise: EventLoopPromise<RoutedChannel>?

    /// Creates a handler that fulfills `promise` with the router's channel, or fails it if no request ever needs it.
    init(fulfilling promise: EventLoopPromise<RoutedChannel>) {
        self.promise = promise
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if let promise {
            self.promise = nil
            promise.completeWith(Result { try Self.addRouter(to: context.channel) })
        }
        context.fireChannelRead(data)
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        promise?.fail(ChannelError.eof)
    }

    private static func addRouter(to channel: any Channel) throws -> RoutedChannel {
        try channel.pipeline.syncOperations.addHandler(HTTP1ToHTTPServerCodec(secure: false))
        let routed = try RoutedChannel(
            wrappingChannelSynchronously: channel,
            configuration: .init(backPressureStrategy: .init(lowWatermark: 2, highWatermark: 4))
        )
        // A canceled server no longer takes the channel, and NIO traps if it is released while still open.
        channel.closeFuture.whenComplete { _ in withExtendedLifetime(routed) {} }
        return routed
    }
}
