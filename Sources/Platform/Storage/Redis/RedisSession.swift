package import RedisClient

/// A node's link to the cluster's Redis, from which every module gets its connections.
///
/// All connections follow the same master through failovers, and share one `RedisBudget`.
package final class RedisSession: Sendable {
    /// The prefix of all the cluster's keys.
    package let keyPrefix: String
    package let master: RedisMaster
    package let budget: CurrentRedisBudget

    /// Creates a session that connects on first use.
    ///
    /// - Parameter budgetBytes: The upper limit of its `budget`.
    package init(
        keyPrefix: String,
        route: RedisRoute,
        lookup: @escaping RedisConnector.Lookup = RedisConnector.systemLookup,
        budgetBytes: Int = RedisBudget.defaultBytes
    ) {
        let budget = CurrentRedisBudget(configuredBytes: budgetBytes)
        let probeKey = Self.probeKey(prefix: keyPrefix)
        master = RedisMaster(route: route, probeKey: probeKey, lookup: lookup) { budget.recordOutOfMemory() }
        self.keyPrefix = keyPrefix
        self.budget = budget
    }

    /// The key that is never written.
    ///
    /// See `RedisMaster.init` and `LuaScript` for its uses.
    package static func probeKey(prefix: String) -> String { prefix + "probe" }

    /// Returns a new connection.
    ///
    /// The caller must close it.
    package func makeFeatureConnection() -> FeatureConnection {
        FeatureConnection(link: master.makeSideLink(), probeKey: master.probeKey)
    }
}
