import HummingbirdCore
import NIOCore
import NIOHTTP1
import NIOHTTPTypes
import NIOHTTPTypesHTTP1

/// Sets up Hummingbird's end of the pipeline when the first request needs the router.
///
/// A connection that only reads tokens never does, and PHP opens a new one for every read.
final class RouterHandover: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias RoutedChannel = NIOAsyncChannel<HTTPRequestPart, HTTPResponsePart>

    /// Nil once it has been fulfilled.
    private var promise: EventLoopPromise<RoutedChannel?>?

    /// - Parameter promise: gets nil if the connection ends without having needed the router.
    init(fulfilling promise: EventLoopPromise<RoutedChannel?>) {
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
        promise?.succeed(nil)
    }

    private static func addRouter(to channel: any Channel) throws -> RoutedChannel {
        try channel.pipeline.syncOperations.addHandler(HTTP1ToHTTPServerCodec(secure: false))
        let routed = try RoutedChannel(
            wrappingChannelSynchronously: channel,
            configuration: .init(backPressureStrategy: .init(lowWatermark: 2, highWatermark: 4))
        )
        // A connection that is accepted during a shutdown is never handled, and NIO traps if it is released while open.
        channel.closeFuture.whenComplete { _ in withExtendedLifetime(routed) {} }
        return routed
    }
}
