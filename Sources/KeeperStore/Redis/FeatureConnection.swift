package import KeeperCore
package import RedisClient

/// A separate Redis connection for an optional feature, so that its slow scripts do not delay the lease's replies.
///
/// It connects on demand, and follows the same server as the store that created it.
package struct FeatureConnection: Sendable {
    let link: RedisLink

    /// Runs a script at most once.
    ///
    /// After `timedOut`, the script may or may not have run.
    package func run(
        _ script: LuaScript,
        keys: [String],
        arguments: [String],
        before deadline: ContinuousClock.Instant
    ) async throws(StoreError) -> RedisReply {
        do {
            let connection = try await link.connection(before: deadline)
            return try await connection.run(script, keys: keys, arguments: arguments, before: deadline)
        } catch {
            // Redis reports the failed line, but `StoreError` would look it up in the wrong script (`scripts.lua`).
            guard let reason = error.refusalReason else { throw StoreError(error) }
            throw .rejected(.redis(reason))
        }
    }

    /// Closes the connection permanently.
    package func close() async {
        await link.close()
    }
}

extension RedisStore {
    /// The prefix of all the cluster's keys.
    package var keyPrefix: String { session.scripts.keys.prefix }

    package func makeFeatureConnection() -> FeatureConnection {
        FeatureConnection(link: session.master.makeSideLink())
    }
}
