package import Basics
package import RedisClient

/// The `cluster` section, which is the same on every node in a cluster.
package struct ClusterSettings: Sendable, Equatable {
    static let defaultName = "default"
    static let defaultRedisBudget = 32 << 20

    /// The cluster name, which prefixes its Redis keys as `wxkeeper:{name}:`.
    package var name: String
    package var redis: RedisRoute
    /// The path of the CA file for verifying Redis, or nil for the system's trust store.
    package var redisCA: String?
    /// The total Redis memory available to the event queues and the call log, in bytes.
    package var redisBudget: Int
    /// Authenticates nodes to each other and encrypts the tokens in Redis.
    package var secret: Secret
    /// The new or the old secret, while `secret` is being rotated.
    ///
    /// It is accepted wherever `secret` is, but never encrypts or signs.
    package var secondarySecret: Secret?
}
