import Basics
import FoundationEssentials
import Glibc
import Localization
import NIOCore
import SystemPackage

/// The Unix socket in `node.state` that `wxkeeper reload` connects to.
///
/// The command sends a `Request` and the node responds with a `ReloadResult`. Each is JSON, and ends when its sender
/// closes its half of the connection. The file's mode is 0600, so only root and the node's user can connect.
enum ReloadSocket {
    struct Request: Codable, Sendable {
        /// The result of `identity(ofFile:)`.
        let file: String?
        let language: Language
    }

    static func path(in stateDirectory: String) -> String {
        stateDirectory + "/reload.sock"
    }

    /// Binds a new socket in place of any earlier one, and returns its descriptor.
    ///
    /// NIO would do this on an event loop, where a disk that hangs would stop every connection. It blocks.
    static func bind(at path: String) throws -> Int32 {
        let address = try SocketAddress(unixDomainSocketPath: path)
        remove(at: path)

        let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { throw Errno(rawValue: errno) }
        // SAFETY: `bind` is given the address's size, and does not retain the pointer.
        let failure: Errno? = unsafe address.withSockAddr { pointer, size in
            let isBound = unsafe Glibc.bind(descriptor, pointer, socklen_t(size)) == 0
            return isBound ? nil : Errno(rawValue: errno)
        }
        if let failure {
            close(descriptor)
            throw failure
        }
        // There is no race here, because the umask set by `serve` already denies access to other users.
        try? FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: path)
        return descriptor
    }

    /// Deletes the file if it is a socket, blocking the calling thread.
    static func remove(at path: String) {
        guard (try? FilePath(path).stat(followTargetSymlink: false))?.type == .socket else { return }
        try? FileManager.default.removeItem(atPath: path)
    }

    /// Returns a canonical form of a configuration file's path.
    static func identity(ofFile path: String?) -> String? {
        path.map { URL(filePath: $0).absoluteURL.resolvingSymlinksInPath().path }
    }

    /// Reads the peer's message and passes it to `handle`.
    ///
    /// `handle` receives nil if the message is malformed or too long.
    ///
    /// Call this in the initializer of a channel that allows half-closure.
    static func receive<Content: Decodable & Sendable>(
        _ type: Content.Type,
        on channel: any Channel,
        then handle: @escaping @Sendable (Content?) -> Void
    ) -> EventLoopFuture<Void> {
        channel.eventLoop.makeCompletedFuture {
            let collector = MessageCollector { handle(try? JSON.decode(Content.self, from: $0)) }
            try channel.pipeline.syncOperations.addHandler(collector)
        }
    }
}

/// Buffers the peer's data, and delivers it in one piece when the peer stops sending.
private final class MessageCollector: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private static let maxBytes = 4 << 20

    private var bytes: [UInt8] = []
    private var handle: (([UInt8]) -> Void)?

    init(handle: @escaping ([UInt8]) -> Void) {
        self.handle = handle
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        bytes += unwrapInboundIn(data).readableBytesView
        if bytes.count > Self.maxBytes {
            bytes = []
            context.close(promise: nil)
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case ChannelEvent.inputClosed = event {
            finish()
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        finish()
    }

    private func finish() {
        handle.take()?(bytes)
    }
}
