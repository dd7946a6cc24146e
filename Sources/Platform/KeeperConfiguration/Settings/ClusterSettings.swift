package import Basics
package import RedisClient

/// The section `cluster`: what all nodes of a cluster share.
package struct ClusterSettings: Sendable, Equatable {
    static let defaultName = "default"
    static let defaultRedisBudget = 32 << 20

    /// Redis keys begin with `wxkeeper:{name}:`.
    package var name: String
    package var redis: RedisRoute
    /// The path of the authorities for Redis's certificate; nil means the system's.
    package var redisCA: String?
    /// How many bytes of Redis's memory the event queues and the call log may take together.
    package var redisBudget: Int
    /// Authenticates nodes to each other and seals the tokens in Redis.
    package var secret: Secret
    /// Opens the apps and clients that were sealed before `secret` was changed.
    package var previousSecret: Secret?
}
