import Basics
import NIOCore
import NIOPosix
import Synchronization
import WeChatSimulator

/// Nodes with something in WeChat's place; `clients` are added to the default ones.
extension TestServer {
    /// The simulator knows `wx1` and `wxK`, but not the node's tokens.
    static func withWeChat(_ clients: String, _ body: (TestServer, SimulatorServer) async throws -> Void) async throws {
        let apps = ["wx1", "wxK"].map { SimulatedApp(id: $0, secret: appSecret) }
        try await SimulatorServer.run(apps: apps) { wechat in
            try await with(yaml + clients + "wechat: { base-url: '\(wechat.url)' }") { try await body($0, wechat) }
        }
    }

    /// A server that answers each request's target with raw text and closes; `targets` returns what it has seen.
    static func withEcho(
        _ clients: String,
        answering answer: @escaping @Sendable (_ target: String) -> String,
        _ body: (TestServer, _ targets: () -> [String]) async throws -> Void
    ) async throws {
        let echo = Echo(answer)
        let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .childChannelInitializer { $0.pipeline.addHandler(echo) }
            .bind(host: "127.0.0.1", port: 0).get()
        defer { listener.close(promise: nil) }
        let url = "http://127.0.0.1:\(listener.localAddress?.port ?? 0)"
        try await with(yaml + clients + "wechat: { base-url: '\(url)' }") { node in
            try await body(node) { echo.targets.withLock { $0 } }
        }
    }
}

private final class Echo: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    let targets = Mutex<[String]>([])
    private let answer: @Sendable (String) -> String

    init(_ answer: @escaping @Sendable (String) -> String) { self.answer = answer }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let words = String(buffer: Self.unwrapInboundIn(data)).split(separator: " ", maxSplits: 2)
        guard words.count == 3 else { return }
        let target = String(words[1])
        targets.withLock { $0.append(target) }
        let channel = context.channel
        channel.writeAndFlush(ByteBuffer(string: answer(target))).whenComplete { _ in channel.close(promise: nil) }
    }
}
