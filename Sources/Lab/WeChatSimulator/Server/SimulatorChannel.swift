import HummingbirdCore
import Logging
import NIOCore
import NIOPosix
import NIOSSL
import ServiceLifecycle

/// Hummingbird's HTTP/1 channel, optionally behind TLS.
struct SimulatorChannel: HTTPChannelHandler {
    let tls: NIOSSLContext?
    let responder: Responder

    /// Serves requests while `body` runs, and passes it the port.
    ///
    /// It runs Hummingbird's server without an `Application`, because faults need access to the channel.
    func serve<Result>(host: String, port: Int, while body: (Int) async throws -> Result) async throws -> Result {
        let (ports, continuation) = AsyncThrowingStream.makeStream(of: Int.self)
        let server = try HTTPServerBuilder { _ in self }.buildServer(
            configuration: ServerConfiguration(address: .hostname(host, port: port), backlog: 4096),
            eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
            logger: Logger(label: "simulator") { _ in SwiftLogNoOpLogHandler() },
            responder: responder,
            onServerRunning: { continuation.yield($0.localAddress?.port ?? port) }
        )

        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                do {
                    try await server.run()
                } catch {
                    continuation.finish(throwing: error)
                }
            }
            defer { group.cancelAll() }

            for try await port in ports {
                return try await body(port)
            }
            throw CancellationError()
        }
    }

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<HTTP1Channel.Value> {
        if let tls {
            do {
                try channel.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: tls))
            } catch {
                return channel.eventLoop.makeFailedFuture(error)
            }
        }

        let http = HTTP1Channel(
            responder: responder,
            configuration: HTTP1Channel.Configuration(additionalChannelHandlers: [CloseOnEndOfInput()])
        )
        return http.setup(channel: channel, logger: logger).always { connection in
            // NIO traps if a connection that was accepted during shutdown is released while it is still open.
            channel.closeFuture.whenComplete { _ in
                withExtendedLifetime(connection) {}
            }
        }
    }

    @concurrent
    func handle(value: HTTP1Channel.Value, logger: Logger) async {
        await handleHTTP(asyncChannel: value, logger: logger)
    }
}

/// Closes half-closed connections, so that disconnects are logged immediately.
///
/// Hummingbird would otherwise keep them open.
private final class CloseOnEndOfInput: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = Any

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .inputClosed = event as? ChannelEvent {
            context.close(promise: nil)
        }
        context.fireUserInboundEventTriggered(event)
    }
}
