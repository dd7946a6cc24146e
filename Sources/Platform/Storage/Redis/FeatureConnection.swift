package import KeeperCore
package import RedisClient

/// A separate Redis connection for an optional feature, so that its slow scripts do not delay lease renewals.
///
/// It connects on demand, and follows the same server as the session that made it.
package struct FeatureConnection: Sendable {
    let link: RedisLink
    let probeKey: String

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
            return try await connection.run(
                script,
                probeKey: probeKey,
                keys: keys,
                arguments: arguments,
                before: deadline
            )
        } catch {
            throw StoreError(error, script: nil)
        }
    }

    /// See `RedisConnection.subscribe`.
    ///
    /// From then on, this connection can do nothing else.
    package func subscribe(to channel: String, onMessage: @escaping @Sendable () -> Void) async throws(StoreError) {
        do {
            try await link.connection().subscribe(to: channel, onMessage: onMessage)
        } catch {
            throw StoreError(error, script: nil)
        }
    }

    /// Removes keys on a best-effort basis, falling back to `DEL` if `UNLINK` fails.
    package func remove(keys: [String]) async {
        for command in ["UNLINK", "DEL"] {
            let reply = try? await link.connection().send([command] + keys)
            if reply != nil { return }
        }
    }

    /// Closes the connection permanently.
    package func close() async {
        await link.close()
    }
}
