import Basics
import Glibc
import Hummingbird
import HummingbirdCore
import Logging
import NIOCore

/// One address at which the server listens, with the connections that arrive there.
struct ServerPort: Sendable {
    /// How much of a response the kernel takes from us while the caller does not read; by default it takes megabytes.
    private static let maxUnsentBytes: SocketOptionValue = 16 << 10
    /// How far beyond the limit the listener goes on accepting; without any, a full table would never see a newcomer.
    static let connectionSlack = 8

    let address: HostPort
    let tls: ServerTLS?
    let settings: ExchangeHandler.Settings
    /// Nil where no tokens are served.
    let reads: ReadResponder?
    /// Answers what `reads` does not; it has the table of this port's connections.
    let root: RootResponder
    let logger: Logger

    /// Serves until it is canceled or shut down gracefully, which finishes the requests in progress.
    /// - Throws: NIO's `IOError` if the address cannot be bound; otherwise `onListening` gets the port.
    func run(on eventLoops: any EventLoopGroup, onListening: @escaping @Sendable (Int) async -> Void) async throws {
        var quietLogger = logger
        quietLogger.logLevel = .error
        let limits = settings.limits
        // The `ConnectionTable` enforces the limit, by closing other connections when a new one arrives. Closing takes
        // a moment, so the listener pauses if it gets too far ahead.
        let brake = MaximumAvailableConnections(limits.count + Self.connectionSlack, logger: logger)
        let application = Application(
            responder: root,
            server: HTTPServerBuilder(makeChannel),
            configuration: ApplicationConfiguration(
                address: .hostname(address.host, port: address.port),
                backlog: 4096,
                availableConnectionsDelegate: brake
            ),
            onServerRunning: { listener in
                // Accepted connections inherit this option, but not the next.
                let option = ChannelOptions.tcpOption(.init(rawValue: TCP_NOTSENT_LOWAT))
                try? await listener.setOption(option, value: Self.maxUnsentBytes).get()
                try? await listener.setOption(.maxMessagesPerRead, value: UInt(limits.acceptsPerTurn)).get()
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
