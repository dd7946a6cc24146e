import Basics
import Glibc
import Hummingbird
import HummingbirdCore
import Logging
import NIOCore

/// One address that the server listens on, and the connections that it accepts there.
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
    /// Nil on a port that does not serve tokens.
    let reads: ReadResponder?
    /// Handles the requests that `reads` does not, and owns this port's connection table.
    let root: RootResponder
    let logger: Logger

    /// Serves requests until canceled or shut down.
    ///
    /// A graceful shutdown waits for in-flight requests to finish.
    /// - Parameter onListening: Called with the port number once the address is bound.
    /// - Throws: NIO's `IOError` if the address cannot be bound.
    func run(on eventLoops: any EventLoopGroup, onListening: @escaping @Sendable (Int) async -> Void) async throws {
        var quietLogger = logger
        quietLogger.logLevel = .error
        let limits = settings.limits
        // The `ConnectionTable` enforces the limit by evicting other connections when a new one arrives. Closing them
        // takes a moment, so the listener pauses if it gets too far ahead.
        let acceptLimit = MaximumAvailableConnections(limits.count + Self.connectionSlack, logger: logger)
        let application = Application(
            responder: root,
            server: HTTPServerBuilder(makeChannel),
            configuration: ApplicationConfiguration(
                address: .hostname(address.host, port: address.port),
                backlog: 4096,
                availableConnectionsDelegate: acceptLimit
            ),
            onServerRunning: { listener in
                // Accepted connections inherit this option. The one after it applies only to the listener.
                let option = ChannelOptions.tcpOption(.init(rawValue: TCP_NOTSENT_LOWAT))
                try? await listener.setOption(option, value: Self.maxUnsentBytes).get()
                try? await listener.setOption(.maxMessagesPerRead, value: UInt(limits.acceptsPerTick)).get()
                await onListening(listener.localAddress?.port ?? 0)
            },
            eventLoopGroupProvider: .shared(eventLoops),
            logger: quietLogger
        )
        try await application.run()
    }

    func makeChannel(responder: @escaping HTTPChannelHandler.Responder) -> KeeperChannel {
        KeeperChannel(
            responder: responder,
            reads: reads,
            connections: root.connections,
            settings: settings,
            tls: tls,
            log: root.log
        )
    }
}
