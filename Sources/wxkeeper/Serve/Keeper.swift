import ArgumentParser
import Basics
import CallLog
import Callbacks
import HTTPServer
import KeeperConfiguration
import KeeperCore
import KeeperNode
import KeeperRegistry
import KeeperServer
import KeeperStore
import Localization
import Logging
import ServiceLifecycle

/// Assembles a node from its stores, core loop and HTTP server.
struct Keeper {
    private typealias GroupMember = ServiceGroupConfiguration.ServiceConfiguration

    /// Extra time allowed for shutdown, on top of the configured timeouts.
    private static let shutdownMargin = Duration.seconds(15)

    private let node: NodeService
    private let server: KeeperServer
    private let activeConfiguration: ActiveConfiguration
    private let reloader: Reloader
    private let announcer: Announcer
    /// Nil if the socket could not be created.
    private let reloadListener: ReloadListener?
    /// Nil on a single node that is not rotating its secret.
    private let secretRotation: SecretRotation?
    private let drain: Duration
    private let shutdownTimeout: Duration
    private let logger: Logger

    /// Opens the store, the registry and the reload socket, but does not start the node.
    ///
    /// - Throws: `StoreError` if the state directory is unusable, `RegistryFile.Unusable` if the registry file is, or
    ///   `CommandError` if the disk hangs.
    init(
        _ loaded: Configuration,
        source: ConfigOption,
        defaultClients: DefaultClients,
        budget: ResourceBudget,
        logsCalls: Bool,
        logger: Logger
    ) async throws {
        logger.logWarnings(of: loaded)
        let configuration = defaultClients.added(to: loaded)
        let state = configuration.node.state
        let keyWarnings = try await StartStep.opening(state) { DefaultClients.unusedKeyWarnings(for: configuration) }
        for message in keyWarnings {
            logger.log(message)
        }

        let stores = try await StartStep.opening(state) { try Stores(for: configuration, logger: logger) }
        let saved = try await StartStep.opening(state) { try SavedRegistry(reading: stores.registryCopy) }
        let registrar = await Registrar(file: configuration, saved: saved, log: stores.registryLog)
        for message in DirectoryReview(registrar.state.directory).all {
            logger.log(message)
        }
        let version = Wxkeeper.configuration.version
        node = try await StartStep.opening(state) {
            NodeService(
                registrar: registrar,
                store: stores.tokens,
                roster: stores.roster,
                notifications: EncryptedFile("notifications", in: state, keyring: stores.keyring),
                holders: .holders(in: state, keyring: stores.keyring),
                keyring: stores.signingKeyring,
                version: version,
                maxForwards: budget.forwards,
                logger: logger
            )
        }
        let parts = node.parts
        let traffic = try await StartStep.opening(state) {
            Traffic(configuration, store: stores.traffic, keyring: stores.keyring, logsCalls: logsCalls, logger: logger)
        }
        let recorder = RequestRecorder(
            outcomes: parts.outcomes,
            tenures: parts.view.directory.tenures,
            consumer: traffic.recorder.add
        )
        let broker = try await StartStep.opening(state) {
            EventBroker(
                node: parts.view,
                host: parts.callbackHost,
                sections: parts.sections,
                alarmBoard: parts.alarmBoard,
                folder: configuration.node.state,
                queue: stores.redis.map { SharedQueue(in: $0.session) },
                keyring: stores.eventKeyring,
                maxDeliveries: budget.deliveries,
                recorder: recorder,
                logger: logger
            )
        }

        server = try KeeperServer(
            node: parts,
            traffic: traffic,
            broker: broker,
            recorder: recorder,
            limits: ConnectionLimits(budget),
            formerSecret: stores.formerSecret,
            logger: logger
        )
        secretRotation = await SecretRotation(
            node: parts,
            stores: stores,
            lastLedger: try await StartStep.opening(state) { SecretLedger.read(in: state) },
            traffic: traffic,
            broker: broker,
            passes: server.passes,
            logger: logger
        )

        activeConfiguration = ActiveConfiguration(
            configuration,
            reloadNode: node.reload,
            alarmBoard: parts.alarmBoard,
            server: server.http,
            redisStore: stores.redis
        )
        reloader = Reloader(
            source: source,
            activeConfiguration: activeConfiguration,
            node: parts.view,
            broker: broker,
            defaultClients: defaultClients,
            startedWithClients: !loaded.clients.isEmpty,
            logger: logger
        )
        announcer = try await StartStep.opening(state) {
            Announcer(node: configuration.node, configurationFile: source.file)
        }
        var reloadListener: ReloadListener?
        do {
            reloadListener = try await ReloadListener(
                stateDirectory: configuration.node.state,
                configurationFile: source.file,
                reloader: reloader
            )
        } catch {
            logger.log(.noReloadSocket, metadata: ["cause": "\(error)"])
        }
        self.reloadListener = reloadListener

        // The handover waits for calls to WeChat that are in flight, and the server waits for its requests.
        drain = configuration.node.drain
        let callWaits = configuration.schedule.callTimeout + configuration.wechat.gatewayDrain
        shutdownTimeout = drain + callWaits + Self.shutdownMargin
        self.logger = logger
    }

    /// The configuration, including the run-time apps and clients.
    var configuration: Configuration { node.parts.view.directory.value.configuration }

    /// Runs the node until SIGTERM or SIGINT, and returns when it has shut down.
    ///
    /// - Throws: If the server cannot listen. The lease is released first.
    func run(onListening: @escaping @Sendable () -> Void) async throws {
        let stopRequests = StopSignals.stopRequests(timeout: shutdownTimeout, logger: logger)
        let handover = Handover(stopRequests: stopRequests, node: node, drain: drain, logger: logger)
        let listener = Listener(node: node, server: server) { [announcer, reloader] in
            await announcer.announce()
            onListening()
            reloader.startAcceptingRequests()
        }

        // Services stop in reverse order. The node therefore hands over leadership while it is still serving, and its
        // loop keeps running until the last request has been handled and recorded.
        var members = [essential(NodeRunner(node: node)), background(server.callLog)]
        members += backgroundServices.map(background)
        members += [essential(server.callbacks), essential(listener), essential(announcer), essential(handover)]

        let group = ServiceGroup(configuration: ServiceGroupConfiguration(services: members, logger: logger))
        try await group.run()
    }

    private var backgroundServices: [any Service] {
        var services: [any Service] = [MemoryTrimmer(), reloader, ReloadSignal(reloader: reloader)]
        if let reloadListener {
            services.append(reloadListener)
        }
        if let secretRotation {
            services.append(secretRotation)
        }
        if let timeout = Systemd.watchdogTimeout {
            services.append(Watchdog(node: node.parts.view, timeout: timeout))
        }
        for role in activeConfiguration.certificateRoles {
            let watcher = CertificateWatcher(
                role: role,
                activeConfiguration: activeConfiguration,
                node: configuration.node.id,
                alarmBoard: node.parts.alarmBoard,
                logger: logger
            )
            services.append(watcher)
        }
        return services
    }

    /// When an essential service ends for any reason, the others shut down in order.
    private func essential(_ service: some Service) -> GroupMember {
        GroupMember(
            service: service,
            successTerminationBehavior: .gracefullyShutdownGroup,
            failureTerminationBehavior: .gracefullyShutdownGroup,
            serviceName: name(of: service)
        )
    }

    private func background(_ service: any Service) -> GroupMember {
        GroupMember(service: CancelledOnShutdown(service: service), serviceName: name(of: service))
    }

    /// Returns the service's type name.
    ///
    /// By default the group uses the service's description, which includes every field and could leak a secret.
    private func name(of service: any Service) -> String {
        "\(type(of: service))"
    }
}
