package import KeeperCore
package import RedisClient

/// An optional feature's own connection to the cluster's Redis, so that a slow script cannot delay the lease's replies.
///
/// It connects on demand, and follows the same server as the store that made it.
package struct FeatureConnection: Sendable {
    let link: RedisLink

    /// Runs a script at most once.
    ///
    /// After `timedOut` it may have run.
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
            // Redis names the line that has failed, which `StoreError` would look up in the tokens' script.
            guard let reason = error.refusalReason else { throw StoreError(error) }
            throw .rejected(.redis(reason))
        }
    }

    /// Closes the connection for good.
    package func close() async {
        await link.close()
    }
}

extension RedisStore {
    /// What all keys of the cluster begin with.
    package var keyPrefix: String { session.scripts.keys.prefix }

    package func makeFeatureConnection() -> FeatureConnection {
        FeatureConnection(link: session.master.makeSideLink())
    }
}
