internal import Hummingbird
internal import HummingbirdCore
public import KeeperCore
public import Logging
internal import NIOCore
internal import NIOPosix
public import ServiceLifecycle

/// The HTTP side of a node: business servers, health checks, operators, and other nodes.
///
/// Promises: nobody without a key learns anything but how the node is; a failing answer takes nothing else down; every
/// request, connection and wait has a limit. Graceful shutdown stops listening, closes idle connections, lets requests
/// in progress finish and then returns. While the node drains, every answer ends its connection.
public struct KeeperServer: Service {
    /// Connections, unless told otherwise.
    ///
    /// For one more the longest idle one is closed; if none is idle it waits in the kernel's queue.
    public static let mostConnections = 16_384
    /// What the kernel takes of one connection's answers before the caller does, in bytes; it doubles that.
    ///
    /// Left to itself it takes four megabytes of each.
    static let mostUnsent: SocketOptionValue = 64 * 1024
    /// Connections on their way out, before nothing more is accepted.
    static let leavingConnections = 8

    private let host: String
    private let port: Int
    private let node: NodeName
    let provider: any CredentialProvider
    let registry: AccessRegistry
    let reconfiguring: any Reconfiguring
    let secret: ClusterSecret
    let replays: ReplayGuard
    let logger: Logger
    private let onBound: @Sendable (Int) async -> Void
    let limits = ReportLimits()
    let reports = ReportsInFlight()
    let refusals: Refusals
    let proxies: TrustedProxies
    let readLimits = ReadLimits()
    let readCounts = ReadCounts()
    let certificates = CallerCertificates()
    let connections: Connections
    private let mostConnections: Int
    let tls: ServerTLS?
    let audit: (any Auditing)?
    /// Whether reads are answered on the event loop; all the same answers come without it, and tests compare them.
    var answersReadsAtOnce = true

    /// Describes a server; `run` starts it.
    /// - Parameters:
    ///   - host: the address to listen on.
    ///   - port: the port; 0 takes any free one.
    ///   - me: this node, as it stands in the store.
    ///   - provider: the node itself.
    ///   - reconfiguring: who reads the configuration again when an operator asks.
    ///   - registry: who may ask, and what about; looked up anew for every request.
    ///   - secret: what authenticates other nodes.
    ///   - trustedProxies: where the load balancers are that say who asks through them.
    ///   - mostConnections: how many callers' connections are kept open.
    ///   - tls: the certificate that callers see; nil: they come without TLS.
    ///   - audit: who is told what callers do; nil: nobody.
    ///   - onBound: told the port as soon as requests are accepted.
    public init(
        host: String, port: Int, me: Member, provider: any CredentialProvider,
        reconfiguring: any Reconfiguring, registry: AccessRegistry, secret: ClusterSecret,
        trustedProxies: [Network] = [], mostConnections: Int = Self.mostConnections, tls: ServerTLS? = nil,
        audit: (any Auditing)? = nil, logger: Logger,
        onBound: @escaping @Sendable (Int) async -> Void = { _ in }
    ) {
        self.host = host
        self.port = port
        node = me.name
        self.provider = provider
        self.reconfiguring = reconfiguring
        self.registry = registry
        self.secret = secret
        replays = ReplayGuard(for: me.incarnation)
        refusals = Refusals(log: RateLimitedLog(logger))
        proxies = TrustedProxies(networks: trustedProxies)
        self.mostConnections = mostConnections
        connections = Connections(most: mostConnections, log: RateLimitedLog(logger))
        self.tls = tls
        self.audit = audit
        self.logger = logger
        self.onBound = onBound
    }

    /// Serves until graceful shutdown, or until listening fails.
    public func run() async throws {
        defer { tellOfRefusals(isLast: true) }
        do {
            try await application.run()
        } catch let error as IOError {
            throw ListeningFailure(at: "\(host):\(port)", error.errnoCode) ?? error
        }
    }

    /// Those that have no line of their own in the audit.
    private func tellOfRefusals(isLast: Bool = false) {
        if let audit, let sum = refusals.sum(isLast: isLast) { audit.note(sum) }
    }

    /// Hummingbird's side of it.
    var application: Application<KeeperResponder> {
        let responder = KeeperResponder(
            node: node, registry: registry, routes: RouteTable(routes),
            refusals: refusals, proxies: proxies, readLimits: readLimits, certificates: certificates, audit: audit,
            samples: audit?.reads == .sampled ? ReadSamples() : nil,
            readCount: readCounts.ordinary, isDraining: { [provider] in provider.isDraining }, logger: logger)
        let source = ReadSource(
            provider: provider, registry: registry, node: node, reader: responder,
            recognises: responder.samples == nil, counts: readCounts,
            loops: Array(MultiThreadedEventLoopGroup.singleton.makeIterator()).count)
        let reads = answersReadsAtOnce && audit?.reads != .all ? Reads(source) : nil
        return Application(
            responder: responder,
            server: HTTPServerBuilder { [node, connections, tls, certificates, refusals] in
                KeeperChannel(
                    responder: $0, node: node, connections: connections, reads: reads, tls: tls,
                    certificates: certificates, refusals: refusals)
            },
            configuration: .init(
                address: .hostname(host, port: port), backlog: 1024,
                availableConnectionsDelegate: .maximum(mostConnections + Self.leavingConnections, logger: logger)),
            onServerRunning: { channel in
                await guardAccepting(on: channel)
                await onBound(channel.localAddress?.port ?? port)
            },
            logger: logger)
    }

    private func guardAccepting(on channel: any Channel) async {
        // Fails only if the channel has closed already.
        try? await channel.eventLoop.submit { [self] in
            try channel.syncOptions?.setOption(.maxMessagesPerRead, value: Self.burst(mostConnections))
            // The connections that are accepted have it from here.
            try channel.syncOptions?.setOption(.socketOption(.so_sndbuf), value: Self.mostUnsent)
            let housekeeper = Housekeeper {
                connections.endOverdue()
                registry.judgeKeys()
                tellOfRefusals()
            }
            try channel.pipeline.syncOperations.addHandlers(
                [AcceptGuard(RateLimitedLog(logger)), housekeeper], position: .first)
        }.get()
    }

    /// How many connections are accepted before those that there are have their turn.
    ///
    /// Of many that come at once the last waits for all the turns before its own. There may be so many more than `most`
    /// for a moment, so where few are allowed it is few.
    static func burst(_ most: Int) -> UInt { UInt(max(4, min(64, most / 16))) }
}
