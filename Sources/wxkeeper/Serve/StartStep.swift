import Localization

/// Puts a deadline on the steps of a node's start that block on a disk, and that it cannot do without.
///
/// A node that skipped such a step could accept a revoked key, or encrypt with a secret that it has not saved. After a
/// timeout the process must exit, because the step is still running.
enum StartStep {
    private static let stateTimeout = Duration.seconds(15)

    /// Runs a step that reads the configuration's files, and has as long for that as a reload.
    static func readingConfiguration<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        let timeout = Reloader.readTimeout
        return try await run(work, within: timeout, orFailWith: CommandPhrase.configurationTimedOut(after: timeout))
    }

    /// Runs a step that reads or creates files in `node.state`.
    static func opening<Value: Sendable>(
        _ stateDirectory: String,
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        let failure = CommandPhrase.stateTimedOut(path: stateDirectory, after: stateTimeout)
        return try await run(work, within: stateTimeout, orFailWith: failure)
    }

    private static func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value,
        within timeout: Duration,
        orFailWith failure: Localized
    ) async throws -> Value {
        let result = try await BlockingWork.run(within: timeout) { Result { try work() } }
        // The disk may come back, so use a status after which systemd tries again.
        guard let result else { throw CommandError(.failed, failure) }
        return try result.get()
    }
}
