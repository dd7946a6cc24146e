import Basics
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode
import KeeperServer
import KeeperStore
import Logging
import RedisClient
import ServiceLifecycle

/// A whole node, built from its configuration: the store, the loop around the core, and the HTTP server.
final class Keeper: Sendable {
    /// Without Redis the node listens all the same after this long, so that it can say what is wrong.
    private static let longestFirstRead = Duration.seconds(2)

    let node: NodeService
    private let server: KeeperServer
    /// Nil on a single node.
    private let redisStore: RedisStore?
    /// The configuration at the start, without its apps and clients.
    private let settings: Configuration
    private let drained = AsyncStream<Void>.makeStream()
    private let logger: Logger

    /// Opens the store; nothing else happens until `run`.
    /// - Throws: a `StoreError` if a single node cannot use its folder.
    init(_ configuration: Configuration, descriptorLimit: Int = 65_536, logger: Logger) throws {
        if let cluster = configuration.cluster {
            let store = RedisStore(cluster: cluster.name, route: cluster.redis, secret: cluster.secret, logger: logger)
            node = try NodeService(configuration, store: store, secret: cluster.secret, logger: logger)
            redisStore = store
        } else {
            redisStore = nil
            let store = try FileStore(folder: configuration.node.state, logger: logger)
            node = try NodeService(configuration, store: store, secret: store.secret, logger: logger)
        }
        let limits = ConnectionLimits(usesTLS: configuration.node.tls != nil, descriptors: descriptorLimit)
        let formerSecret = configuration.cluster == nil ? nil : FileStore.secret(in: configuration.node.state)
        server = try KeeperServer(
            configuration,
            provider: node,
            limits: limits,
            formerSecret: formerSecret,
            logger: logger
        )
        var settings = configuration
        (settings.apps, settings.clients, settings.warnings) = ([], [], [])
        (self.settings, self.logger) = (settings, logger)
    }

    /// Whether the node's loop makes progress.
    var isAlive: Bool { node.now - node.state.lastEventAt < Schedule.stuckAfter }

    /// Runs until `leave` has finished or the task is cancelled.
    /// - Throws: if the server cannot listen; the lease is released first.
    func run(onListening: @escaping @Sendable (_ port: Int) -> Void = { _ in }) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            group.addTask { await self.node.run() }
            defer { node.stop() }
            // A load balancer retries a refused connection elsewhere, but would pass "no token" on to the caller.
            await node.waitForFirstRead(within: Self.longestFirstRead)
            do {
                try await serve(onListening)
            } catch {
                await node.leave()
                throw error
            }
        }
    }

    /// Applies the apps, clients and certificates of `next`, and clears the alarm about a reload that failed.
    /// - Returns: what it has logged: what is now in force, and which other changes need a restart.
    func reload(_ next: Configuration) async -> (summary: Message, unapplied: Message?) {
        var applied = settings
        (applied.apps, applied.clients, applied.node.tls) = (next.apps, next.clients, next.node.tls)
        // The node first: if an app now names another account, callers must not get the previous one's token for it.
        await node.configure(next.apps)
        server.reload(applied)
        node.noteReload(applied)
        if let tls = next.cluster?.redis.tls { redisStore?.renewTLS(tls) }
        let summary = Message.reloaded(apps: next.apps.count, clients: next.clients.count)
        logger.log(summary, metadata: ["audit": .stringConvertible(true), "what": "reload"])
        let sections = settings.sectionsNeedingRestart(for: next).joined(separator: ", ")
        guard !sections.isEmpty else { return (summary, nil) }
        let unapplied = Message.needsRestart(sections: sections)
        logger.log(unapplied)
        return (summary, unapplied)
    }

    /// Raises an alarm that lasts until the next `reload`.
    func noteFailedReload(_ failure: ReloadFailure) { node.noteFailedReload(failure) }

    /// Hands the lease over, keeps serving for `node.drain`, and then lets `run` return.
    func leave() async {
        logger.log(.shuttingDown, metadata: ["drain": "\(settings.node.drain.text)"])
        await node.leave()
        try? await Task.sleep(for: settings.node.drain)
        drained.continuation.finish()
    }

    private func serve(_ onListening: @escaping @Sendable (Int) -> Void) async throws {
        struct Listener: Service {
            let body: @Sendable () async throws -> Void
            func run() async throws { try await body() }
        }
        let listener = Listener { [server] in try await server.run(onListening: onListening) }
        let services = ServiceGroup(services: [listener], logger: logger)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await services.run() }
            group.addTask {
                for await _ in self.drained.stream {}
                await services.triggerGracefulShutdown()
                try await self.server.waitForCalls()
            }
            defer { group.cancelAll() }
            // Shutting down before the start, or running out of time for it, is no failure.
            do { try await group.next() } catch _ where node.isDraining || Task.isCancelled {}
        }
    }
}
