import Basics
package import RedisClient

/// The source of a script, and the digest that Redis caches it under.
///
/// Every run declares an extra key that never exists, `RedisMaster.probeKey`. While Redis Cluster is migrating a slot,
/// it starts a script if all declared keys are still there, and aborts it halfway when it touches any missing key. With
/// the extra key, no script starts during a migration. It also lets Redis or a proxy route a script that has no keys.
package struct LuaScript: Sendable {
    /// Hides the extra key from the script.
    ///
    /// It has no line break, so that the line numbers in errors still match the file.
    private static let prologue = "table.remove(KEYS, 1) "

    let source: String
    package let digest: String
    let commands: UsedCommands

    package init(_ bytes: [UInt8]) {
        source = Self.prologue + String(utf8: bytes)
        digest = Crypto.sha1(Array(source.utf8)).hex
        commands = UsedCommands(script: source)
    }

    /// Builds an `EVALSHA` command, which fails with `NOSCRIPT` unless the script has already run on that server.
    package func command(probeKey: String, keys: [String], arguments: [String]) -> RedisCommand {
        ["EVALSHA", digest, "\(keys.count + 1)", probeKey] + keys + arguments
    }
}

extension RedisConnection {
    /// Runs a script at most once.
    package func run(
        _ script: LuaScript,
        probeKey: String,
        keys: [String],
        arguments: [String],
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> RedisReply {
        let command = script.command(probeKey: probeKey, keys: keys, arguments: arguments)
        let reply = try await pipeline([command], before: deadline)[0]

        // If Redis does not know the digest, nothing has run, so it is safe to retry with the source.
        guard case .error(let text) = reply, text.hasPrefix("NOSCRIPT") else { return try reply.get() }
        let keysAndArguments = command.dropFirst(2)
        return try await send(["EVAL", script.source] + keysAndArguments, before: deadline)
    }
}
