import Basics
package import RedisClient

/// The source of a script, and the digest that Redis caches it under.
package struct LuaScript: Sendable {
    let source: String
    package let digest: String
    let commands: UsedCommands

    package init(_ bytes: [UInt8]) {
        source = String(utf8: bytes)
        digest = Crypto.sha1(bytes).hex
        commands = UsedCommands(script: source)
    }
}

extension RedisConnection {
    /// Runs a script at most once.
    package func run(
        _ script: LuaScript,
        keys: [String],
        arguments: [String],
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> RedisReply {
        let input = ["\(keys.count)"] + keys + arguments
        let reply = try await pipeline([["EVALSHA", script.digest] + input], before: deadline)[0]

        // If Redis does not know the digest, nothing has run, so it is safe to retry with the source.
        guard case .error(let text) = reply, text.hasPrefix("NOSCRIPT") else { return try reply.get() }
        return try await send(["EVAL", script.source] + input, before: deadline)
    }
}
