import Alarms
import Basics
import Callbacks
import KeeperConfiguration
import KeeperCore
import KeeperNode
import KeeperRegistry
import Localization
import Logging
import ServiceLifecycle

/// Reloads the configuration in response to SIGHUP or `wxkeeper reload`.
///
/// Requests are handled one at a time.
final class Reloader: Service {
    private struct Request {
        let language: Language
        let reply: AsyncStream<ReloadResult>.Continuation
    }

    /// The timeout for reading the files, so that a hung disk is reported and does not block later reloads.
    static let readTimeout = Duration.seconds(30)
    /// The maximum number of problems to report.
    ///
    /// Errors and warnings are counted separately.
    private static let maxProblems = 1000
    /// The alarm includes the location of the first error, and has to fit into the node's entry in Redis.
    private static let maxLocationBytes = 160

    private let source: ConfigOption
    private let activeConfiguration: ActiveConfiguration
    private let node: any NodeView
    private let broker: EventBroker
    private let defaultClients: DefaultClients
    private let startedWithClients: Bool
    private let logger: Logger

    /// Holds at most two requests, because `ReloadSignal` and `ReloadListener` each wait for their result.
    private let requests = AsyncStream.makeStream(of: Request.self)
    /// An empty stream that finishes once the node has started.
    private let startup = AsyncStream.makeStream(of: Never.self)

    init(
        source: ConfigOption,
        activeConfiguration: ActiveConfiguration,
        node: any NodeView,
        broker: EventBroker,
        defaultClients: DefaultClients,
        startedWithClients: Bool,
        logger: Logger
    ) {
        self.source = source
        self.activeConfiguration = activeConfiguration
        self.node = node
        self.broker = broker
        self.defaultClients = defaultClients
        self.startedWithClients = startedWithClients
        self.logger = logger
    }

    /// Starts processing reload requests.
    ///
    /// Call this only after startup, because every reload ends by telling systemd that the node is ready.
    func startAcceptingRequests() {
        startup.continuation.finish()
    }

    /// Requests a reload and waits for the result.
    ///
    /// - Throws: `CancellationError` if the task is cancelled.
    @discardableResult
    func reload(respondingIn language: Language) async throws -> ReloadResult {
        let (results, reply) = AsyncStream.makeStream(of: ReloadResult.self)
        requests.continuation.yield(Request(language: language, reply: reply))
        for await result in results {
            return result
        }
        throw CancellationError()
    }

    func run() async throws {
        for await _ in startup.stream {}
        try Task.checkCancellation()

        // A partly written file must not lock out all clients, or re-enable the default key.
        var requiresClients = startedWithClients

        for await request in requests.stream {
            Systemd.notifyReloading()
            let result: ReloadResult
            switch try await readConfiguration() {
            case nil:
                result = reject(.timedOut(after: Self.readTimeout), in: request.language)
            case .failure(let error):
                result = reject(error.problems, in: request.language)
            case .success(let next) where requiresClients && next.clients.isEmpty:
                result = reject(.noClients, in: request.language)
            case .success(let next):
                if let failure = await conflict(with: next) {
                    result = reject(failure, in: request.language)
                } else {
                    result = await apply(next, in: request.language)
                    requiresClients = !next.clients.isEmpty
                }
            }
            Systemd.notifyReady()
            request.reply.yield(result)
        }
    }

    /// Loads the configuration, or returns nil on timeout.
    private func readConfiguration() async throws -> Result<Configuration, ConfigurationError>? {
        try await BlockingWork.run(within: Self.readTimeout) { [source] in
            Result { () throws(ConfigurationError) in try Configuration.load(file: source.file) }
        }
    }

    private func conflict(with next: Configuration) async -> ReloadFailure? {
        let state = node.registryState
        if let item = state.registry.newConflicts(with: next).first { return .conflict(item) }

        // Asking for the backlogs can wait for Redis, which most reloads should not.
        guard next.apps.contains(where: state.directory.isNewToName) else { return nil }
        // Once a peer serves this file, the events that are waiting may be the new app's own.
        let digest = next.inventoryDigest
        if node.cluster.peers.contains(where: { $0.status.inventoryDigest == digest }) {
            // The digest leaves out the alarms, so the peer has not checked this node's chats.
            return state.nameListedByChat(in: next).map(ReloadFailure.nameInUse)
        }
        let reusedName = state.reusedName(in: defaultClients.added(to: next), backlogs: await broker.backlogs())
        return reusedName.map(ReloadFailure.nameInUse)
    }

    private func apply(_ loaded: Configuration, in language: Language) async -> ReloadResult {
        logger.logWarnings(of: loaded)
        let next = defaultClients.added(to: loaded)
        let certificateProblems = await activeConfiguration.apply(next)
        let keyWarnings = try? await BlockingWork.run(within: Self.readTimeout) {
            DefaultClients.unusedKeyWarnings(for: next)
        }

        let directory = node.directory.value
        let served = directory.configuration
        let summary = Message.reloaded(apps: served.apps.count, clients: served.clients.count)
        logger.log(summary, metadata: ["audit": .stringConvertible(true), "type": "reload"])

        var warnings = next.warnings.prefix(Self.maxProblems).map { $0.text(in: language) }
        let directoryProblems = DirectoryReview(directory).all.prefix(Self.maxProblems)
        for message in (keyWarnings ?? []) + certificateProblems.warnings + directoryProblems {
            logger.log(message)
            warnings.append(message.sentence(in: language))
        }

        let unappliedSections = activeConfiguration.sectionsNeedingRestart(for: next)
        if !unappliedSections.isEmpty {
            let needsRestart = Message.needsRestart(sections: unappliedSections.joined(separator: ", "))
            logger.log(needsRestart)
            warnings.append(needsRestart.sentence(in: language))
        }

        let errors = certificateProblems.errors
        for error in errors {
            logger.log(error)
        }
        guard errors.isEmpty else {
            return .partlyApplied(errors: errors.map { $0.sentence(in: language) }, warnings: warnings)
        }
        return .applied(summary: summary.text(in: language), warnings: warnings)
    }

    private func reject(_ problems: [Problem], in language: Language) -> ReloadResult {
        let listed = problems.prefix(Self.maxProblems)
        for problem in listed {
            logger.log(.reloadFailed(error: "\(problem)"))
        }

        // Truncate from the front, because the line and key are more useful than the start of a long path.
        let firstLocation = problems.first?.location.withoutControls() ?? ""
        let shortened = String(utf8: firstLocation.utf8.suffix(Self.maxLocationBytes))
        activeConfiguration.recordFailedReload(.invalid(firstLocation: Excerpt(shortened), count: problems.count))

        return .rejected(reasons: listed.map { $0.text(in: language) })
    }

    private func reject(_ failure: ReloadFailure, in language: Language) -> ReloadResult {
        logger.log(.reloadFailed(cause: failure.message))
        activeConfiguration.recordFailedReload(failure)
        return .rejected(reasons: [failure.message.sentence(in: language)])
    }
}
