package import Basics
package import Certificates
import Hummingbird
package import KeeperConfiguration
import KeeperCore
import KeeperHTTP
package import KeeperNode
import KeeperStore
package import KeeperTraffic
package import Logging
import NIOCore
import NIOPosix
import Threads
import WeChatAPI
package import WeChatCallbacks
import WeChatGateway

/// A node's HTTP interface: for callers, SDKs, operators and other nodes on one port, and for WeChat's
/// callbacks on a second if the configuration has one.
///
/// `KeeperChannel` shows the way of a request through a connection, and `Routes` lists the paths.
package final class KeeperServer: Sendable {
    /// How long a shutdown goes on after the last call, for the responses that are still on their way.
    private static let quietTime = Duration.seconds(2)
    /// Runs everything for `node.public`, from the handshake to the handler, so that none of it delays a read.
    private static let publicThread = TaskThread(isUrgent: false)

    let directory: CurrentDirectory
    let connections: ConnectionTable
    let tokens: Tokens
    let gateway: Gateway
    let routes: Routes
    let log: RequestLog
    let traffic: Traffic
    let limiter = RateLimiter()
    let renderQueue: RenderQueue
    let mainPort: ServerPort

    private let publicPort: ServerPort?
    private let gatewayDrain: Duration

    /// Prepares a server; throws if NIOSSL refuses the certificate.
    /// - Parameter formerSecret: what this node had as a single node; passes signed with it work until they expire.
    package init(
        _ configuration: Configuration,
        provider: any Provider,
        traffic: Traffic,
        broker: EventBroker,
        limits: ConnectionLimits = ConnectionLimits(),
        formerSecret: Secret? = nil,
        logger: Logger
    ) throws {
        let budget = limits.budget
        self.traffic = traffic
        renderQueue = RenderQueue(cap: budget.renders)
        gatewayDrain = configuration.wechat.gatewayDrain
        let tls = try configuration.node.tls.map(ServerTLS.init)
        directory = provider.directory
        connections = ConnectionTable(limit: limits.count)
        tokens = Tokens(provider: provider, logger: logger)
        log = RequestLog(logger)

        let passes = PassIssuer(keyring: provider.keyring, formerSecret: formerSecret)
        let callers = Callers(passes: passes, reservedPrefixes: Routes.reservedPrefixes)
        let sessions = Sessions(keyring: provider.keyring.derived(for: "sessions \(configuration.clusterName)"))
        let gatekeeper = Gatekeeper(limiter: limiter, sessions: sessions)
        gateway = Gateway(
            route: WeChatRoute(configuration),
            timeout: configuration.wechat.gatewayTimeout,
            budget: budget,
            tokens: tokens,
            callers: callers,
            limiter: limiter,
            log: log,
            recorder: traffic.recorder
        )
        let callbacks = CallbackReceiver(broker: broker, budget: budget, log: log)
        let operationSlots = Slots(budget.operations)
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
                callbacks: callbacks,
                broker: broker,
                connections: connections,
                log: log,
                tls: tls,
                renderQueue: renderQueue
            ),
            operate: OperateController(provider: provider, tokens: tokens, limiter: limiter, slots: operationSlots),
            admin: AdminController(provider: provider, traffic: traffic, renderQueue: renderQueue, cap: budget.changes),
            login: LoginController(sessions: sessions),
            callbacks: CallbackController(receiver: callbacks),
            events: EventsController(broker: broker, provider: provider, budget: budget),
            inbox: InboxController(
                broker: broker,
                renderQueue: renderQueue,
                operationSlots: operationSlots,
                logger: logger
            ),
            peers: PeerController(provider: provider, logger: logger)
        )

        var limits = limits
        // An upload also stands still while WeChat does not read, and then the caller is owed the gateway's 504.
        limits.upload = max(limits.upload, TimeAmount(configuration.wechat.gatewayTimeout + .seconds(5)))
        var settings = ExchangeHandler.Settings(
            limits: limits,
            standardHeaders: StandardHeaders(node: configuration.node.id),
            isOwnPath: routes.contains,
            isDraining: { provider.isDraining }
        )
        let recorder = traffic.recorder
        mainPort = ServerPort(
            address: configuration.node.listen,
            tls: tls,
            settings: settings,
            reads: ReadResponder(
                routes: routes.all,
                gatekeeper: gatekeeper,
                directory: directory,
                log: log,
                recorder: recorder
            ),
            root: RootResponder(
                router: routes.makeRouter(gatekeeper: gatekeeper, gateway: gateway, recorder: recorder),
                connections: connections,
                largeHeads: ConnectionTable(limit: ResourceBudget.largeHeads(among: limits.count)),
                directory: directory,
                log: log,
                recorder: recorder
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
                router: routes.makePublicRouter(gatekeeper: gatekeeper, recorder: recorder),
                connections: ConnectionTable(limit: settings.limits.count),
                largeHeads: ConnectionTable(limit: ResourceBudget.largeHeads(among: settings.limits.count)),
                directory: directory,
                log: log,
                recorder: recorder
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
}
