import Basics
import Certificates
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization
import TestSupport

/// The client side of a real TCP connection.
///
/// The connection is closed on deinit.
final class TestConnection: Sendable {
    enum Options {
        /// Reads everything, and closes when the server does.
        case standard
        /// Uses a small send buffer and keeps sending after the server half-closes.
        case uploading
        /// Uses a small receive buffer and only reads on demand.
        case notReading
    }

    let channel: any Channel
    private let inbox = Inbox()

    /// - Parameters:
    ///   - certificate: the path of the server's certificate, or nil for plain HTTP.
    ///   - address: the loopback address to connect from.
    init(
        port: Int,
        trusting certificate: String?,
        options: Options = .standard,
        from address: String? = nil
    ) async throws {
        var bootstrap = ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup).connectTimeout(.seconds(60))
        switch options {
        case .standard:
            break
        case .uploading:
            bootstrap = bootstrap.channelOption(.allowRemoteHalfClosure, value: true)
            bootstrap = bootstrap.channelOption(.socketOption(.so_sndbuf), value: 64 << 10)
        case .notReading:
            bootstrap = bootstrap.channelOption(.autoRead, value: false)
            bootstrap = bootstrap.channelOption(.socketOption(.so_rcvbuf), value: 4096)
        }
        if let address {
            bootstrap = try bootstrap.bind(to: SocketAddress(ipAddress: address, port: 0))
        }

        bootstrap = bootstrap.channelInitializer { [inbox] channel in
            channel.eventLoop.makeCompletedFuture {
                if let certificate {
                    try channel.pipeline.syncOperations.addHandler(Self.makeTLSHandler(trusting: certificate))
                }
                try channel.pipeline.syncOperations.addHandler(inbox)
            }
        }
        channel = try await bootstrap.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: port)).get()
    }

    deinit {
        channel.close(promise: nil)
    }

    static func makeTLSHandler(trusting certificate: String) throws -> NIOSSLClientHandler {
        let authorities = try X509Certificate.all(inPEM: readFile(certificate))
        let context = try TLSClientContext(TLSClientSettings(authorities: authorities))
        return try context.makeHandler(host: "127.0.0.1")
    }

    var isOpen: Bool { channel.isActive }
    /// Whether the connection ended with an error instead of closing cleanly.
    var hasFailed: Bool { inbox.hasFailed.load(ordering: .relaxed) }
    /// The received text that has not yet been returned as a `Reply`.
    var unreadText: String { inbox.bytes.withLock { String(utf8: $0) } }

    func write(_ text: String) {
        channel.writeAndFlush(ByteBuffer(string: text), promise: nil)
    }

    /// Writes the text and waits for the write to complete.
    ///
    /// Throws on a broken pipe.
    func writeAll(_ text: String) async throws {
        try await channel.writeAndFlush(ByteBuffer(string: text))
    }

    /// Sends a request and returns its final response.
    func send(_ request: String) async throws -> Reply {
        write(request)
        let first = try await reply(hasBody: !request.hasPrefix("HEAD"))
        return first.status == 100 ? try await reply() : first
    }

    /// Returns the next response, or throws if the connection closes first.
    func reply(hasBody: Bool = true) async throws -> Reply {
        guard let reply = try await replyIfAny(hasBody: hasBody) else {
            throw LabError("the connection ended without a response")
        }
        return reply
    }

    /// Returns the next response, or nil if the connection closes first.
    func replyIfAny(hasBody: Bool = true) async throws -> Reply? {
        var reply: Reply?
        try await eventually("a response arrives", every: .milliseconds(2)) {
            // Check this before the buffer, or we could miss bytes that arrive just before the close.
            let wasClosed = !isOpen
            reply = inbox.bytes.withLock { Reply.take(from: &$0, hasBody: hasBody) }
            return reply != nil || wasClosed
        }
        return reply
    }

    func waitUntilClosed() async throws {
        try await eventually("the connection ends") { !isOpen }
    }

    private final class Inbox: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer

        let bytes = Mutex<ArraySlice<UInt8>>([])
        let hasFailed = Atomic(false)

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let more = Array(buffer: Self.unwrapInboundIn(data))
            bytes.withLock { $0 += more }
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            hasFailed.store(true, ordering: .relaxed)
        }
    }
}
