internal import CurlClient
internal import Foundation
internal import KeeperConfiguration
internal import KeeperCore
internal import KeeperHTTP
internal import KeeperNode
internal import Logging
internal import RedisStore
internal import ServiceLifecycle
internal import UnixSignals
internal import WeChatAPI

/// The composition root: builds one node from its configuration, and knows the order in which it leaves.
struct Assembly {
    private let node: NodeService
    private let server: KeeperServer
    private let reloader: Reloader
    private let audit: AuditTrail?
    /// A call to WeChat that is on its way when the node is told to go is waited for, a minute at most.
    private static let longestHandover = Duration.seconds(66)
    /// After the drain nothing is in progress that anybody still waits for.
    private static let longestShutdown = Duration.seconds(2)

    private let drain: Duration
    private let logger: Logger

    /// Connects every room to its neighbours.
    ///
    /// Nothing runs yet.
    /// - Parameter read: reads the configuration again, from where it came.
    init(
        _ configuration: Configuration, logger: Logger,
        read: @escaping @Sendable () throws(ConfigurationProblems) -> ConfigurationReader.Outcome
    ) throws {
        (self.logger, drain) = (logger, configuration.node.drain)
        let me = Member(
            name: configuration.node.id, incarnation: .random(in: 1 ... .max), address: configuration.node.advertise)
        let (store, storeSecret) = try configuration.openStore(logger)
        let secret = ClusterSecret(Array(storeSecret.reveal().utf8), cluster: configuration.clusterName)
        audit = configuration.auditTrail(logger)
        let descriptors = Descriptors.raise(logger)
        let curl = CurlClient(transferLimit: descriptors.mostTransfers)
        let source = try configuration.source(curl, as: me.name.rawValue)
        let forwarder = HTTPForwarder(
            secret: secret, client: curl, authorityFile: configuration.node.peersAuthorities, logger: logger)
        node = NodeService(
            me: me, apps: configuration.credentials, mirrors: configuration.mirrorKeys,
            schedule: configuration.schedule, store: store, weChat: source, forwarder: forwarder, secret: secret,
            audit: audit, webhook: try configuration.webhook(curl), thread: TaskThread(), logger: logger)
        let tls = try configuration.tls.map { try ServerTLS($0) }
        let registry = AccessRegistry(clients: try configuration.clientDirectory, apps: configuration.knownApps)
        reloader = Reloader(
            configuration,
            rooms: .init(node: node, source: source, registry: registry, tls: tls, audit: audit),
            logger: logger, read: read)
        server = KeeperServer(
            host: configuration.node.listen.host, port: configuration.node.listen.port, me: me,
            provider: node, reconfiguring: reloader, registry: registry, secret: secret,
            trustedProxies: configuration.node.trustedProxies, mostConnections: descriptors.mostConnections,
            tls: tls, audit: audit, logger: logger,
            onBound: { [logger] port in Self.serves(on: port, logger) })
    }

    private static func serves(on port: Int, _ logger: Logger) {
        logger.notice("serves on port \(port)")
        ServiceManager.tell(.serving)
    }

    /// Runs until a signal, or until something essential fails.
    func run() async throws {
        defer { audit?.finish() }
        let front = Front(node: node, server: server)
        let inOrder: [(any Service)?] = [node, front, ServiceManager.Watchdog(of: node)]
        let lasting = inOrder.compactMap(\.self).map { ServiceGroupConfiguration.ServiceConfiguration(service: $0) }
        let settling = ServiceGroupConfiguration.ServiceConfiguration(
            service: Settling(node: node), successTerminationBehavior: .ignore)
        var configuration = ServiceGroupConfiguration(services: lasting + [settling], logger: logger.quiet)
        // A caller that does not read its answer must not keep a node from ending.
        configuration.maximumGracefulShutdownDuration = Self.longestShutdown
        let services = ServiceGroup(configuration: configuration)
        let signals = await UnixSignalsSequence(trapping: .sigterm, .sigint, .sighup)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await services.run() }
            // Heeds signals until it is cancelled; so the services end first, whatever the reason.
            group.addTask { await heed(signals) { await services.triggerGracefulShutdown() } }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    /// When first told to go hands over and serves on for a while; the second time ends at once.
    private func heed(_ signals: UnixSignalsSequence, end: @escaping @Sendable () async -> Void) async {
        await withTaskGroup { group in
            var isLeaving = false
            for await signal in signals {
                if signal == .sighup {
                    // Outside the group, so that a file that blocks cannot keep the node from ending. It logs its errors.
                    Task {
                        ServiceManager.tell(.reloading)
                        _ = try? await reloader.reload()
                        ServiceManager.tell(.serving)
                    }
                    continue
                }
                guard !isLeaving else { await end(); continue }
                isLeaving = true
                logger.notice("was told to go; hands over and serves on for \(drain)")
                ServiceManager.tell(.leaving(within: drain + Self.longestHandover + Self.longestShutdown))
                group.addTask {
                    await node.leave()
                    try? await Task.sleep(for: drain)
                    await end()
                }
            }
            group.cancelAll()
        }
    }
}

/// Listens once the node has something to say.
///
/// A node that was started again a moment ago is still in the load balancer's list; a connection refused there goes to
/// another node, an answer "no token" would go to the caller.
private struct Front: Service {
    /// Without Redis the node listens all the same, so that it can be looked at.
    static let longestSilence = Duration.seconds(2)

    let node: NodeService
    let server: KeeperServer

    func run() async throws {
        await node.waitForFirstRead(within: Self.longestSilence)
        guard !Task.isShuttingDownGracefully else { return }
        try await server.run()
    }
}

extension Logger {
    /// The machinery's own chatter, below what an operator wants to read.
    fileprivate var quiet: Logger {
        var logger = self
        logger.logLevel = max(logLevel, .warning)
        return logger
    }
}
