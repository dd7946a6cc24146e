import Basics
import Certificates
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization
import TestSupport

/// A caller's end of a real connection, which closes when it is dropped.
final class TestConnection: Sendable {
    enum Manner {
        /// Reads everything, and closes when the server does.
        case usual
        /// Goes on sending after the server has closed its side, and has little room in the kernel for that.
        case uploading
        /// Reads nothing unless it is told to, and has little room in the kernel for responses.
        case notReading
    }

    let channel: any Channel
    private let inbox = Inbox()

    /// - Parameters:
    ///   - certificate: the path of the server's; nil for plain HTTP.
    ///   - address: one of the loopback addresses.
    init(port: Int, trusting certificate: String?, manner: Manner = .usual, from address: String? = nil) async throws {
        var bootstrap = ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup).connectTimeout(.seconds(60))
        switch manner {
        case .usual:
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
    /// Whether the connection has failed, rather than ended in the usual way.
    var hasFailed: Bool { inbox.hasFailed.load(ordering: .relaxed) }
    /// What has been received, and not been returned as a `Reply`.
    var unreadText: String { inbox.bytes.withLock { String(utf8: $0) } }

    func write(_ text: String) {
        channel.writeAndFlush(ByteBuffer(string: text), promise: nil)
    }

    /// Returns when the kernel has taken all of it; throws if the pipe breaks.
    func writeAll(_ text: String) async throws {
        try await channel.writeAndFlush(ByteBuffer(string: text))
    }

    /// Sends a request and returns its final response.
    func ask(_ request: String) async throws -> Reply {
        write(request)
        let first = try await reply(hasBody: !request.hasPrefix("HEAD"))
        return first.status == 100 ? try await reply() : first
    }

    /// The next response; throws if the connection ends first.
    func reply(hasBody: Bool = true) async throws -> Reply {
        guard let reply = try await replyUnlessClosed(hasBody: hasBody) else {
            throw LabError("the connection ended without a response")
        }
        return reply
    }

    /// The next response; nil if the connection ends first.
    func replyUnlessClosed(hasBody: Bool = true) async throws -> Reply? {
        var reply: Reply?
        try await eventually("a response arrives", every: .milliseconds(2)) {
            // This comes first, or the last bytes could arrive between the two looks.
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
