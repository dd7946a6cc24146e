import NIOCore
import NIOPosix
import Synchronization

/// A fake WeChat server that responds to each request with raw text, and then closes the connection.
final class ScriptedWeChat: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer
    /// Must be quick, because it runs on an event loop that all tests share.
    typealias Script = @Sendable (_ target: String) -> String

    /// Responds to every call with an empty object.
    static let success: Script = { _ in "HTTP/1.1 200 OK\r\n\r\n{}" }

    private let script: Script
    private let receivedTargets = Mutex<[String]>([])
    private let received = Mutex("")
    private let failedWrites = Mutex(0)
    /// If set, responses are held until this promise completes.
    private let gate = Mutex<EventLoopPromise<Void>?>(nil)

    init(_ script: @escaping Script) {
        self.script = script
    }

    /// The targets of all requests so far.
    var targets: [String] { receivedTargets.withLock { $0 } }

    /// The heads and bodies of all requests so far.
    var receivedText: String { received.withLock { $0 } }

    /// The number of responses whose caller disconnected before the socket had taken the last byte.
    var abandonedResponses: Int { failedWrites.withLock { $0 } }

    /// Listens on a free port while `body` runs.
    func run(_ body: (_ url: String) async throws -> Void) async throws {
        let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .childChannelInitializer { $0.pipeline.addHandler(self) }
            .bind(host: "127.0.0.1", port: 0)
            .get()
        defer {
            releaseResponses()
            listener.close(promise: nil)
        }
        try await body("http://127.0.0.1:\(listener.localAddress?.port ?? 0)")
    }

    func holdResponses() {
        gate.withLock { $0 = MultiThreadedEventLoopGroup.singleton.any().makePromise() }
    }

    func releaseResponses() {
        gate.withLock { $0 }?.succeed()
    }

    /// Treats any read that contains two spaces as a new request, so request bodies must not contain spaces.
    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let text = String(buffer: Self.unwrapInboundIn(data))
        received.withLock { $0 += text }
        let words = text.split(separator: " ", maxSplits: 2)
        guard words.count == 3 else { return }
        let target = String(words[1])
        receivedTargets.withLock { $0.append(target) }

        let channel = context.channel
        let response = ByteBuffer(string: script(target))
        let released = gate.withLock { $0?.futureResult } ?? channel.eventLoop.makeSucceededVoidFuture()
        let sent = released.flatMap { channel.writeAndFlush(response) }
        sent.whenFailure { _ in self.failedWrites.withLock { $0 += 1 } }
        // The request body may still be unread, in which case a full close would reset the connection.
        sent.whenComplete { _ in channel.close(mode: .output, promise: nil) }
    }
}
