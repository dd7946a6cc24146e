import KeeperCore
import RedisClient
import Storage

/// One run of `scripts.lua`, with its `KEYS` and `ARGV`.
struct ScriptCall: Sendable {
    static let script = LuaScript(PackageResources.scripts_lua)

    let probeKey: String
    let keys: [String]
    let arguments: [String]

    var byDigest: RedisCommand { Self.script.command(probeKey: probeKey, keys: keys, arguments: arguments) }
}

extension RedisConnection {
    /// Runs a script at most once.
    @discardableResult
    func run(_ call: ScriptCall, before deadline: ContinuousClock.Instant) async throws(RedisError) -> ScriptReply {
        let reply = try await run(
            ScriptCall.script,
            probeKey: call.probeKey,
            keys: call.keys,
            arguments: call.arguments,
            before: deadline
        )
        return try ScriptReply(reply, connectionID: id)
    }
}

extension StoreError {
    /// Translates an error that came from `scripts.lua` or from a plain command.
    init(_ error: RedisError) {
        self.init(error, script: ScriptCall.script)
    }
}
