package import Certificates
import KeeperConfiguration
package import Logging
import NIOCore
import NIOPosix
import Threads

/// Serves all routes on `node.listen`, and public routes on `node.public` if it is configured.
///
/// See `KeeperChannel` for how a request passes through a connection.
package final class NodeServer: Sendable {
    /// Runs everything for `node.public`, from the handshake to the handler, so that none of it delays a read.
    private static let publicThread = TaskThread(isUrgent: false)

    let routes: [Route]
    let mainPort: ServerPort
    private let publicPort: ServerPort?

    /// Creates a server without starting it.
    ///
    /// `isReady` returns whether the node should keep its callers, and is called for every response.
    ///
    /// - Throws: If NIOSSL rejects the certificate for `node.public`.
    package init(
        routes: [Route],
        fallback: @escaping RouteTable.Fallback,
        resources: ServerResources,
        isReady: @escaping @Sendable () -> Bool,
        logger: Logger
    ) throws {
        self.routes = routes
        let configuration = resources.directory.value.configuration
        let gatekeeper = Gatekeeper(limiter: resources.limiter, sessions: resources.sessions)
        let table = RouteTable(routes: routes, fallback: fallback, gatekeeper: gatekeeper)

        var limits = resources.limits
        // An upload also stalls while WeChat is not reading, and then the client should get the gateway's 504.
        limits.upload = max(limits.upload, TimeAmount(configuration.wechat.gatewayTimeout + .seconds(5)))
        let standardHeaders = StandardHeaders(node: configuration.node.id)
        var settings = ExchangeHandler.Settings(
            limits: limits,
            standardHeaders: standardHeaders,
            responseCache: ResponseCache(standardHeaders: standardHeaders),
            reads: ReadResponder(
                table,
                directory: resources.directory,
                log: resources.log,
                recorder: resources.recorder
            ),
            isOwnPath: table.contains,
            isReady: isReady,
            recorder: resources.recorder
        )
        mainPort = ServerPort(
            address: configuration.node.listen,
            tls: resources.tls,
            settings: settings,
            root: RootResponder(
                router: table.makeRouter(),
                connections: resources.connections,
                largeHeads: ConnectionTable(limit: ResourceBudget.largeHeads(among: limits.count)),
                directory: resources.directory,
                log: resources.log,
                recorder: resources.recorder
            ),
            logger: logger
        )

        guard let publicAddress = configuration.node.publicAddress else {
            publicPort = nil
            return
        }
        settings.limits = limits.forPublicPort
        settings.reads = nil
        settings.recorder = nil
        publicPort = ServerPort(
            address: publicAddress,
            tls: try configuration.node.publicTLS.map(ServerTLS.init),
            settings: settings,
            root: RootResponder(
                router: table.makePublicRouter(),
                connections: ConnectionTable(limit: settings.limits.count),
                largeHeads: ConnectionTable(limit: ResourceBudget.largeHeads(among: settings.limits.count)),
                directory: resources.directory,
                log: resources.log,
                recorder: resources.recorder
            ),
            logger: logger
        )
    }

    /// Uses this certificate for new connections, or does nothing if the server was created without TLS.
    ///
    /// - Throws: If NIOSSL rejects the certificate, in which case the previous one stays in use.
    package func renewTLS(_ identity: TLSIdentity) throws {
        try mainPort.tls?.renew(identity)
    }

    /// Like `renewTLS`, but for `node.public`.
    package func renewPublicTLS(_ identity: TLSIdentity) throws {
        try publicPort?.tls?.renew(identity)
    }

    /// Closes the connections that neither belong to a client nor carry an accepted call or push.
    package func closeUnauthenticatedConnections() {
        mainPort.root.connections.closeUnauthenticated()
        publicPort?.root.connections.closeUnauthenticated()
    }

    /// Serves requests until the task is canceled or a graceful shutdown completes.
    ///
    /// `onListening` is called with the port number once `node.listen` is bound.
    ///
    /// - Throws: NIO's `IOError` if an address cannot be bound.
    package func run(onListening: @escaping @Sendable (Int) async -> Void) async throws {
        // Leaving this scope cancels the recorder, which then processes the last requests.
        async let _ = mainPort.root.recorder.run()

        try await withThrowingDiscardingTaskGroup { group in
            group.addTask {
                try await self.mainPort.run(on: MultiThreadedEventLoopGroup.singleton, onListening: onListening)
            }
            guard let publicPort else { return }
            // The tasks that run the router are children of this one, and so inherit the executor.
            group.addTask(executorPreference: Self.publicThread) {
                try await publicPort.run(on: Self.publicThread.loop) { _ in }
            }
        }
    }
}
