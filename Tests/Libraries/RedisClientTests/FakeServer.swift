import NIOCore
import NIOPosix
import RedisClient

/// Runs `body` with a server that accepts the handshake and then sends one canned reply per request.
///
/// Each connection starts from the first reply.
func withFakeServer(_ replies: [String], _ body: (RedisEndpoint) async throws -> Void) async throws {
    let bootstrap = ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
            try channel.pipeline.syncOperations.addHandler(CannedReplies(["+PONG\r\n"] + replies))
        }
    }
    let server = try await bootstrap.bind(host: "127.0.0.1", port: 0).get()
    defer { server.close(promise: nil) }

    try await body(RedisEndpoint(host: "127.0.0.1", port: server.localAddress?.port ?? 0))
}

private final class CannedReplies: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private var replies: ArraySlice<String>

    init(_ replies: [String]) {
        self.replies = ArraySlice(replies)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let reply = replies.popFirst() ?? ""
        context.channel.writeAndFlush(ByteBuffer(string: reply), promise: nil)
    }
}
