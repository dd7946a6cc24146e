package import Certificates
import KeeperConfiguration
package import Logging
import NIOCore
import NIOPosix
import Threads

/// Serves routes at `node.listen`, and the public ones also at `node.public` if the configuration has that.
///
/// `KeeperChannel` shows the way of a request through a connection.
package final class NodeServer: Sendable {
    /// Runs everything for `node.public`, from the handshake to the handler, so that none of it delays a read.
    private static let publicThread = TaskThread(isUrgent: false)

    let routes: [Route]
    let mainPort: ServerPort
    private let publicPort: ServerPort?

    /// Prepares a server, which listens once it runs.
    ///
    /// - Parameter isDraining: Whether the node is shutting down. It is asked for every response.
    /// - Throws: If NIOSSL rejects the certificate of `node.public`.
    package init(
        routes: [Route],
        fallback: @escaping RouteTable.Fallback,
        observer: any RequestObserver,
        resources: ServerResources,
        isDraining: @escaping @Sendable () -> Bool,
        logger: Logger
    ) throws {
        self.routes = routes
        let configuration = resources.directory.value.configuration
        let gatekeeper = Gatekeeper(limiter: resources.limiter, sessions: resources.sessions)
        let table = RouteTable(routes: routes, fallback: fallback, gatekeeper: gatekeeper, observer: observer)

        var limits = resources.limits
        // An upload also stands still while WeChat does not read, and then the client is owed the gateway's 504.
        limits.upload = max(limits.upload, TimeAmount(configuration.wechat.gatewayTimeout + .seconds(5)))
        var settings = ExchangeHandler.Settings(
            limits: limits,
            standardHeaders: StandardHeaders(node: configuration.node.id),
            isOwnPath: table.contains,
            isDraining: isDraining
        )
        mainPort = ServerPort(
            address: configuration.node.listen,
            tls: resources.tls,
            settings: settings,
            reads: ReadResponder(table, directory: resources.directory, log: resources.log),
            root: RootResponder(
                router: table.makeRouter(),
                connections: resources.connections,
                largeHeads: ConnectionTable(limit: ResourceBudget.largeHeads(among: limits.count)),
                directory: resources.directory,
                log: resources.log,
                observer: observer
            ),
            logger: logger
        )

        guard let publicAddress = configuration.node.publicAddress else {
            publicPort = nil
            return
        }
        settings.limits = limits.forPublicPort
        publicPort = ServerPort(
            address: publicAddress,
            tls: try configuration.node.publicTLS.map(ServerTLS.init),
            settings: settings,
            reads: nil,
            root: RootResponder(
                router: table.makePublicRouter(),
                connections: ConnectionTable(limit: settings.limits.count),
                largeHeads: ConnectionTable(limit: ResourceBudget.largeHeads(among: settings.limits.count)),
                directory: resources.directory,
                log: resources.log,
                observer: observer
            ),
            logger: logger
        )
    }

    /// Shows this certificate from the next connection on; a server that was made without TLS stays without it.
    /// - Throws: If NIOSSL refuses the certificate; the previous one then stays in use.
    package func renewTLS(_ identity: TLSIdentity) throws {
        try mainPort.tls?.renew(identity)
    }

    /// The same for `node.public`.
    package func renewPublicTLS(_ identity: TLSIdentity) throws {
        try publicPort?.tls?.renew(identity)
    }

    /// Serves until it is canceled or shut down gracefully, which finishes the requests in progress.
    /// - Throws: NIO's `IOError` if an address cannot be bound; otherwise `onListening` gets the port of `node.listen`.
    package func run(onListening: @escaping @Sendable (Int) async -> Void) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            group.addTask {
                try await self.mainPort.run(on: MultiThreadedEventLoopGroup.singleton, onListening: onListening)
            }
            guard let publicPort else { return }
            // The server's task for each connection is a child of this one, and so inherits the executor.
            group.addTask(executorPreference: Self.publicThread) {
                try await publicPort.run(on: Self.publicThread.loop) { _ in }
            }
        }
    }
}
