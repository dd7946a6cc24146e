import Basics
import RedisClient

/// One run of `scripts.lua`, with its `KEYS` and `ARGV`.
struct ScriptCall: Sendable {
    static let source = String(utf8: PackageResources.scripts_lua)
    /// The name under which Redis caches the source.
    static let digest = Crypto.sha1(source.utf8).hex

    let keys: [String]
    let arguments: [String]

    var byDigest: RedisCommand { ["EVALSHA", Self.digest, "\(keys.count)"] + keys + arguments }
    var bySource: RedisCommand { ["EVAL", Self.source, "\(keys.count)"] + keys + arguments }
}

extension RedisConnection {
    /// Runs a script at most once.
    @discardableResult
    func run(_ script: ScriptCall, before deadline: ContinuousClock.Instant) async throws(RedisError) -> ScriptReply {
        var reply = try await pipeline([script.byDigest], before: deadline)[0]

        // If Redis does not know the digest, nothing has run, so it is safe to try again with the source.
        if case .error(let text) = reply, text.hasPrefix("NOSCRIPT") {
            reply = try await send(script.bySource, before: deadline)
        }
        return try ScriptReply(reply.get(), connectionID: id)
    }
}
