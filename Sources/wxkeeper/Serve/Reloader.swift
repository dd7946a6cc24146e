internal import Foundation
internal import KeeperConfiguration
internal import KeeperCore
internal import KeeperHTTP
internal import KeeperNode
internal import Logging
internal import WeChatAPI

/// Reads the configuration again while the node runs, and hands apps and clients to the rooms that need them.
///
/// One at a time. A file with a mistake in it changes nothing. What a running node cannot change, it only names.
actor Reloader: Reconfiguring {
    /// The rooms that are told.
    struct Rooms: Sendable {
        let node: NodeService
        let source: WeChatAPI
        let registry: AccessRegistry
        /// Nil where callers come without TLS.
        let tls: ServerTLS?
        /// Nil: nothing is written down.
        let audit: AuditTrail?
    }

    /// How long all files may take.
    private static let patience = Duration.seconds(30)

    private var configuration: Configuration
    /// The one before the next.
    private var last: Task<Result<Reload, ReloadRefusal>, Never>?
    private let rooms: Rooms
    private let read: @Sendable () throws(ConfigurationProblems) -> ConfigurationReader.Outcome
    private let logger: Logger

    /// - Parameters:
    ///   - configuration: the one the rooms were made with.
    ///   - read: reads it again, from where it came.
    init(
        _ configuration: Configuration, rooms: Rooms, logger: Logger,
        read: @escaping @Sendable () throws(ConfigurationProblems) -> ConfigurationReader.Outcome
    ) {
        self.configuration = configuration
        self.rooms = rooms
        self.read = read
        self.logger = logger
    }

    func reload() async throws(ReloadRefusal) -> Reload {
        let before = last
        let task = Task {
            _ = await before?.value
            return await take(over: await readAgain())
        }
        last = task
        return try await task.value.get()
    }

    /// On a thread of its own: ten thousand apps take a second, in which the node's loop needs every other.
    ///
    /// The thread is given up if a file lies on a machine that does not answer, or is a pipe that nobody writes into.
    private nonisolated func readAgain() async -> Result<ConfigurationReader.Outcome, any Error> {
        let (outcomes, found) = AsyncStream.makeStream(of: Result<ConfigurationReader.Outcome, any Error>.self)
        let thread = Thread { [read] in found.yield(Result { try read() }) }
        thread.name = "configuration"
        thread.start()
        let limit = Task {
            try? await Task.sleep(for: Self.patience)
            found.finish()
        }
        defer { limit.cancel() }
        return await outcomes.first { _ in true }
            ?? .failure(Mistake(description: "a file could not be read to its end within \(Self.patience)"))
    }

    private func take(
        over outcome: Result<ConfigurationReader.Outcome, any Error>
    ) async -> Result<Reload, ReloadRefusal> {
        defer { Memory.giveBack() }
        let next: Configuration
        let clients: ClientDirectory
        do {
            let outcome = try outcome.get()
            for warning in outcome.warnings { logger.warning("\(warning)") }
            next = outcome.configuration
            let emptied = next.emptiedLists(since: configuration)
            // Without clients a node refuses everybody, its operators too, and calls itself ready.
            guard emptied.isEmpty else {
                throw Mistake(
                    description: "\(emptied.joined(separator: ", ")): found none, where there were some; is the file "
                        + "cut off? To keep none, start the node again")
            }
            clients = try next.clientDirectory
            try takeCertificates(of: next)
        } catch {
            let problems = (error as? ConfigurationProblems)?.problems.map(\.description) ?? ["\(error)"]
            logger.error(
                "the configuration was not read again; everything stays as it was",
                metadata: ["problems": "\(problems.joined(separator: "; "))"])
            rooms.audit?.note(AuditRecord("reload", .failed))
            return .failure(ReloadRefusal(problems: problems))
        }
        let reload = next.differences(from: configuration)
        rooms.audit?.note(.reload(reload, clients: next.differentClients(from: configuration)))
        // WeChat's side first: nobody must be asked for an app whose secret is not known yet.
        rooms.source.configure(next.accounts)
        await rooms.node.configure(next.credentials, mirrors: next.mirrorKeys)
        rooms.registry.replace(clients: clients, apps: next.knownApps)
        // What needs a restart stays different from what runs.
        configuration.apps = next.apps
        configuration.clients = next.clients
        tell(reload)
        return .success(reload)
    }

    /// What is wrong though every value is right.
    private struct Mistake: Error, CustomStringConvertible {
        let description: String
    }

    /// Whether there is TLS at all is decided at the start.
    private func takeCertificates(of next: Configuration) throws {
        if let tls = rooms.tls, let material = next.tls, material != configuration.tls {
            try tls.replace(by: material)
            configuration.tls = material
            logger.notice("goes by the new files of node.tls from the next connection on")
        }
        if let redis = next.cluster?.redis, configuration.cluster?.redis.renewFiles(from: redis) == true {
            logger.notice("goes by the new files of cluster.redis-tls from the next connection on")
        }
    }

    private func tell(_ reload: Reload) {
        func names(_ apps: [AppID]) -> Logger.MetadataValue { .array(apps.map { .string($0.rawValue) }) }
        logger.notice(
            "read the configuration again: \(reload.appCount) apps, \(reload.clientCount) clients",
            metadata: [
                "apps.added": names(reload.added), "apps.removed": names(reload.removed),
                "apps.changed": names(reload.changed),
            ])
        guard !reload.needsRestart.isEmpty else { return }
        logger.warning(
            "what else has changed counts only when the node is started again",
            metadata: ["sections": "\(reload.needsRestart.joined(separator: ", "))"])
    }
}
