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

/// Runs `body` with a Redis Cluster's seed, and the server that the seed names as the master of all slots.
func withSeed(
    naming id: String,
    actualID: String,
    probeReply: String,
    _ body: (_ seed: RedisEndpoint, _ master: RedisEndpoint) async throws -> Void
) async throws {
    try await withFakeServer([slots(master: actualID, port: 1), probeReply + "\r\n"]) { master in
        try await withFakeServer([slots(master: id, port: master.port)]) { seed in try await body(seed, master) }
    }
}

private func slots(master id: String, port: Int) -> String {
    "*1\r\n*3\r\n:0\r\n:16383\r\n*3\r\n+127.0.0.1\r\n:\(port)\r\n+\(id)\r\n"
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
