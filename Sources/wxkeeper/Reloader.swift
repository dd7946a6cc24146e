import Basics
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode
import Logging

/// Reads a running node's configuration again, for SIGHUP and `wxkeeper reload`, one request at a time.
struct Reloader: Sendable {
    /// A file on a disk that hangs must not block every later reload, nor go unnoticed.
    static let longestRead = Duration.seconds(30)
    /// The most mistakes, and the most warnings, that are logged or sent to the command.
    private static let mostProblems = 1000
    /// In bytes; the alarm has to fit into the node's entry in Redis.
    private static let longestPlace = 160

    let config: ConfigOption
    let keeper: Keeper
    let defaultClient: Client?
    let logger: Logger

    private struct Request {
        let language: Language
        let caller: CheckedContinuation<ReloadVerdict, Never>
    }

    private enum Reading {
        case valid(Configuration)
        case invalid(ConfigurationError)
        case timedOut
    }

    /// Holds two at most: the signal and the socket each wait for their answer.
    private let requests = AsyncStream<Request>.makeStream()

    init(config: ConfigOption, keeper: Keeper, defaultClient: Client?, logger: Logger) {
        self.config = config
        self.keeper = keeper
        self.defaultClient = defaultClient
        self.logger = logger
    }

    /// Returns once the node has applied or refused its files; waits if `run` has not begun.
    func reload(answeringIn language: Language) async -> ReloadVerdict {
        await withCheckedContinuation { caller in
            requests.continuation.yield(Request(language: language, caller: caller))
        }
    }

    /// Carries out requests until the process ends.
    /// - Parameter hasClients: whether the configuration at the start lists any.
    func run(hasClients: Bool) async {
        var needsClients = hasClients
        for await request in requests.stream {
            Systemd.notify("RELOADING=1")
            let verdict: ReloadVerdict
            switch await read() {
            case .invalid(let error):
                verdict = refuse(error.problems, in: request.language)
            case .timedOut:
                verdict = refuse(.timedOut(after: Self.longestRead), in: request.language)
            case .valid(let next) where needsClients && next.clients.isEmpty:
                // A file that is only half written must not lock everybody out, or bring the default key back.
                verdict = refuse(.noClients, in: request.language)
            case .valid(let next):
                verdict = await apply(next, in: request.language)
                needsClients = !next.clients.isEmpty
            }
            Systemd.notify("READY=1")
            request.caller.resume(returning: verdict)
        }
    }

    /// Reads on a thread of its own, which is left behind if it hangs.
    private func read() async -> Reading {
        let (readings, reader) = AsyncStream<Reading>.makeStream()
        let load: @Sendable () -> Void = { [config] in
            do throws(ConfigurationError) {
                reader.yield(.valid(try config.load()))
            } catch {
                reader.yield(.invalid(error))
            }
        }
        if !startThread(load) { load() }
        let timer = Task {
            try? await Task.sleep(for: Self.longestRead)
            reader.finish()
        }
        defer { timer.cancel() }
        for await reading in readings { return reading }
        return .timedOut
    }

    private func apply(_ next: Configuration, in language: Language) async -> ReloadVerdict {
        let result = await keeper.reload(next.prepared(defaultClient: defaultClient, logger))
        var warnings = next.warnings.prefix(Self.mostProblems).map { $0.text(in: language) }
        if let unapplied = result.unapplied { warnings.append(unapplied.sentence(in: language)) }
        return .applied(summary: result.summary.text(in: language), warnings: warnings)
    }

    private func refuse(_ problems: [Problem], in language: Language) -> ReloadVerdict {
        let listed = problems.prefix(Self.mostProblems)
        for problem in listed { logger.log(.reloadFailed(mistake: "\(problem)")) }
        let place = problems.first?.place.withoutControls() ?? ""
        let shortPlace = Excerpt(String(utf8: place.utf8.suffix(Self.longestPlace)))
        keeper.noteFailedReload(.mistakes(firstPlace: shortPlace, count: problems.count))
        return .refused(reasons: listed.map { $0.text(in: language) })
    }

    private func refuse(_ failure: ReloadFailure, in language: Language) -> ReloadVerdict {
        logger.log(.reloadFailed(cause: failure.message))
        keeper.noteFailedReload(failure)
        return .refused(reasons: [failure.message.sentence(in: language)])
    }
}

/// What a node answers to `wxkeeper reload`, already in the caller's language.
enum ReloadVerdict: Codable, Sendable {
    case applied(summary: String, warnings: [String])
    /// Nothing has changed.
    case refused(reasons: [String])
}
