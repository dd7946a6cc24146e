import Basics
import Glibc
import HummingbirdCore
import Logging
import NIOCore
import NIOExtras
import NIOPosix
import ServiceLifecycle

/// One address that the server listens on, and the connections that it accepts there.
///
/// Hummingbird's server would start a task for every connection. We start one only when a connection needs the router,
/// which a connection that only reads a token never does.
struct ServerPort: Sendable {
    /// How much unsent data the kernel buffers for a caller that is not reading.
    ///
    /// The default is several megabytes.
    private static let maxUnsentBytes: SocketOptionValue = 16 << 10
    /// How many connections the listener accepts beyond the limit, so that a full table still sees new connections.
    static let connectionSlack = 8

    let address: HostPort
    let tls: ServerTLS?
    let settings: ExchangeHandler.Settings
    /// Handles the requests that the fast path does not, and owns this port's connection table.
    let root: RootResponder
    let logger: Logger

    /// Serves requests until canceled or shut down.
    ///
    /// A graceful shutdown waits for in-flight requests to finish.
    /// - Parameter onListening: Called with the port number once the address is bound.
    /// - Throws: NIO's `IOError` if the address cannot be bound.
    func run(on eventLoops: any EventLoopGroup, onListening: @escaping @Sendable (Int) async -> Void) async throws {
        let routed = AsyncStream.makeStream(of: KeeperChannel.Value.self)
        let pipeline = makeChannel()
        let quiescing = ServerQuiescingHelper(group: eventLoops)
        let listener = try await listen(on: eventLoops, quiescing: quiescing) { channel in
            pipeline.setup(channel: channel, logger: logger).whenSuccess { routed.continuation.yield($0) }
        }

        // Whether the listener is shut down or fails, the loop below has to end.
        let drained = listener.eventLoop.makePromise(of: Void.self)
        listener.closeFuture.whenComplete { _ in quiescing.initiateShutdown(promise: drained) }
        drained.futureResult.whenComplete { _ in routed.continuation.finish() }

        await onListening(listener.localAddress?.port ?? 0)

        await withTaskCancellationOrGracefulShutdownHandler {
            await withDiscardingTaskGroup { group in
                for await channel in routed.stream {
                    group.addTask { await pipeline.handle(value: channel, logger: logger) }
                }
                // Cancellation ends the loop at once, with connections still open.
                root.connections.closeAll()
            }
        } onCancelOrGracefulShutdown: {
            quiescing.initiateShutdown(promise: nil)
        }
        try await listener.closeFuture.get()
    }

    private func listen(
        on eventLoops: any EventLoopGroup,
        quiescing: ServerQuiescingHelper,
        onAccept: @escaping @Sendable (any Channel) -> Void
    ) async throws -> any Channel {
        // The `ConnectionTable` enforces the limit by evicting other connections when a new one arrives. Closing them
        // takes a moment, so the listener pauses if it gets too far ahead.
        let acceptLimit = MaximumAvailableConnections(settings.limits.count + Self.connectionSlack, logger: logger)

        return try await ServerBootstrap(group: eventLoops)
            .serverChannelOption(.backlog, value: 4096)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(.maxMessagesPerRead, value: UInt(settings.limits.acceptsPerTick))
            .serverChannelInitializer { listener in
                listener.eventLoop.makeCompletedFuture {
                    // Accepted connections inherit this option. It is only an optimization, which a sandbox may lack.
                    let unsentLimit = ChannelOptions.tcpOption(.init(rawValue: TCP_NOTSENT_LOWAT))
                    try? listener.syncOptions?.setOption(unsentLimit, value: Self.maxUnsentBytes)
                    try listener.pipeline.syncOperations.addHandlers(
                        AvailableConnectionsChannelHandler(delegate: acceptLimit),
                        quiescing.makeServerChannelHandler(channel: listener)
                    )
                }
            }
            .childChannelInitializer { channel in
                onAccept(channel)
                return channel.eventLoop.makeSucceededVoidFuture()
            }
            .bind(host: address.host, port: address.port)
            .get()
    }

    func makeChannel() -> KeeperChannel {
        KeeperChannel(
            responder: { (request, writer: consuming ResponseWriter, channel) in
                let response = try await root.respond(to: request, on: channel, logger: logger)
                try await writer.write(response: response.head, body: response.body)
            },
            connections: root.connections,
            settings: settings,
            tls: tls,
            log: root.log
        )
    }
}
