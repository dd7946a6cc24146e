package import Basics
package import Certificates
import Glibc
import Hummingbird
import HummingbirdCore
package import KeeperConfiguration
import KeeperCore
import KeeperHTTP
package import KeeperNode
package import KeeperTraffic
package import Logging
import NIOCore
import WeChatAPI
import WeChatGateway

/// A node's HTTP interface: for callers, SDKs, operators and other nodes, all on one port.
///
/// `KeeperChannel` shows the way of a request through a connection, and `Routes` lists the paths.
package final class KeeperServer: Sendable {
    /// How long a shutdown goes on after the last call, for the responses that are still on their way.
    private static let quietTime = Duration.seconds(2)
    /// How much of a response the kernel takes from us while the caller does not read; by default it takes megabytes.
    private static let maxUnsentBytes: SocketOptionValue = 16 << 10
    /// How far beyond the limit the listener goes on accepting; without any, a full table would never see a newcomer.
    private static let connectionSlack = 8

    let directory: CurrentDirectory
    let connections: ConnectionTable
    let tokens: Tokens
    let gateway: Gateway
    let routes: Routes
    let log: RequestLog
    let traffic: Traffic
    let limiter = RateLimiter()
    let renderQueue = RenderQueue()

    private let address: HostPort
    private let gatewayDrain: Duration
    private let gatekeeper: Gatekeeper
    private let tls: ServerTLS?
    private let connectionSettings: ExchangeHandler.Settings
    private let logger: Logger

    /// Prepares a server; throws if NIOSSL refuses the certificate.
    /// - Parameter formerSecret: what this node had as a single node; passes signed with it work until they expire.
    package init(
        _ configuration: Configuration,
        provider: any Provider,
        traffic: Traffic,
        limits: ConnectionLimits = ConnectionLimits(),
        formerSecret: Secret? = nil,
        logger: Logger
    ) throws {
        self.logger = logger
        self.traffic = traffic
        address = configuration.node.listen
        gatewayDrain = configuration.wechat.gatewayDrain
        tls = try configuration.node.tls.map(ServerTLS.init)
        directory = provider.directory
        connections = ConnectionTable(limit: limits.count)
        tokens = Tokens(provider: provider, logger: logger)
        log = RequestLog(logger)

        // The key for passes is the one that does not depend on the cluster's name.
        let formerPassKey = formerSecret.map { ClusterSecret($0, cluster: "").passKey }
        let passes = PassIssuer(signingKey: provider.secret.passKey, formerSigningKey: formerPassKey)
        let callers = Callers(passes: passes, reservedPrefixes: Routes.reservedPrefixes)
        let sessions = Sessions(signingKey: provider.secret.sessionKey)
        gatekeeper = Gatekeeper(limiter: limiter, sessions: sessions)
        gateway = Gateway(
            route: WeChatRoute(configuration),
            timeout: configuration.wechat.gatewayTimeout,
            tokens: tokens,
            callers: callers,
            limiter: limiter,
            log: log,
            recorder: traffic.recorder
        )
        routes = Routes(
            tokens: TokenController(tokens: tokens, limiter: limiter),
            signatures: SignatureController(tokens: tokens),
            dropIn: DropInController(tokens: tokens, passes: passes, callers: callers, limiter: limiter),
            health: HealthController(provider: provider),
            status: StatusController(provider: provider, tokens: tokens, renderQueue: renderQueue),
            traffic: TrafficController(traffic: traffic, renderQueue: renderQueue),
            metrics: MetricsController(
                provider: provider,
                tokens: tokens,
                gateway: gateway,
                recorder: traffic.recorder,
                connections: connections,
                log: log,
                tls: tls,
                renderQueue: renderQueue
            ),
            operate: OperateController(provider: provider, tokens: tokens, limiter: limiter),
            admin: AdminController(provider: provider, traffic: traffic, renderQueue: renderQueue),
            login: LoginController(sessions: sessions),
            peers: PeerController(provider: provider, logger: logger)
        )

        var limits = limits
        // An upload also stands still while WeChat does not read, and then the caller is owed the gateway's 504.
        limits.upload = max(limits.upload, TimeAmount(configuration.wechat.gatewayTimeout + .seconds(5)))
        connectionSettings = ExchangeHandler.Settings(
            limits: limits,
            standardHeaders: StandardHeaders(node: configuration.node.id),
            isOwnPath: routes.contains,
            isDraining: { provider.isDraining }
        )
    }

    /// Shows this certificate from the next connection on; a server that was made without TLS stays without it.
    /// - Throws: If NIOSSL refuses the certificate; the previous one then stays in use.
    package func renewTLS(_ identity: TLSIdentity) throws {
        try tls?.renew(identity)
    }

    /// Serves until it is canceled or shut down gracefully, which finishes the requests in progress.
    /// - Throws: NIO's `IOError` if the address cannot be bound; otherwise `onListening` gets the port.
    package func run(onListening: @escaping @Sendable (Int) async -> Void) async throws {
        var quietLogger = logger
        quietLogger.logLevel = .error
        let limits = connectionSettings.limits
        // The `ConnectionTable` enforces the limit, by closing other connections when a new one arrives. Closing takes
        // a moment, so the listener pauses if it gets too far ahead.
        let brake = MaximumAvailableConnections(limits.count + Self.connectionSlack, logger: logger)
        let application = Application(
            responder: RootResponder(
                router: routes.makeRouter(gatekeeper: gatekeeper, gateway: gateway, recorder: traffic.recorder),
                connections: connections,
                directory: directory,
                log: log,
                recorder: traffic.recorder
            ),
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
            logger: quietLogger
        )
        try await application.run()
    }

    /// Returns when a shutdown has waited enough: shortly after the last gateway call, or else after `gatewayDrain`.
    ///
    /// By then the gateway has given up on a silent WeChat. Other slow callers must not keep the process alive.
    package func waitForCalls() async throws {
        let deadline = ContinuousClock.now + gatewayDrain
        var lastCall = ContinuousClock.now
        while .now < min(lastCall + Self.quietTime, deadline) {
            try await Task.sleep(for: .milliseconds(100))
            if gateway.callsInFlight > 0 {
                lastCall = .now
            }
        }
    }

    func makeChannel(responder: @escaping HTTPChannelHandler.Responder) -> KeeperChannel {
        KeeperChannel(
            responder: responder,
            reads: ReadResponder(
                routes: routes.all,
                gatekeeper: gatekeeper,
                directory: directory,
                log: log,
                recorder: traffic.recorder
            ),
            connections: connections,
            settings: connectionSettings,
            tls: tls,
            log: log
        )
    }
}
