package import KeeperCore
package import KeeperRegistry

/// The body of `GET /status`, which describes the cluster as one node sees it.
///
/// The console and `wxkeeper status` display it. It contains no tokens or secrets, and its messages use the request's
/// language. The property names are encoded in snake case and must match `openapi.yaml`.
package struct StatusDocument: Codable, Sendable {
    /// The level of the most serious problem.
    package var level: Level
    /// A one-sentence summary of the most serious problem, or a message that everything is working.
    package var summary: String
    /// Up to 20 problems, most serious first.
    package var problems: [Problem]
    /// `cluster.name`, or nil for a single node.
    package var cluster: String?
    package var node: RespondingNode
    package var leader: String?
    package var epoch: UInt64
    package var leaseLeftMs: Int64?
    package var ready: Bool
    /// Why the node is not ready.
    package var reasons: [String]
    package var faults: [NodeFault]
    package var redis: RedisState
    /// The time since the store last confirmed the node's state, or nil if it never has.
    package var syncAgeMs: Int64?
    package var stale: Bool
    /// The live nodes, including the responding node.
    package var nodes: [Peer]
    /// The members that are stopped, lost or unknown.
    ///
    /// They stay listed until they are removed.
    package var nodesMissing: [Peer]
    package var counters: Counters
    /// One page of tokens and tickets.
    package var apps: [Credential]
    package var listing: Listing
    /// Whether the responding node has a webhook for alarms.
    package var hasWebhook: Bool
    /// The id of the client that made the request.
    package var client: String
    /// The apps that the client may use, or nil for all.
    package var clientApps: [String]?
    /// Whether it sees only those apps.
    package var isConfined: Bool
    /// Whether that client may use `/operate`.
    package var canOperate: Bool
    /// Whether that client may change apps and clients.
    package var canAdmin: Bool
    /// False while the node cannot reach the store or write to `node.state`.
    package var acceptsChanges: Bool
    /// Whether it can revoke a key or remove a subscriber, which needs no Redis.
    package var acceptsRevocations: Bool
    /// Facts that are worth knowing but are no problems.
    package var notes: [String]
    /// The real time between a token's routine checks, if the number of apps makes it longer than `wechat.watch`.
    package var watchSeconds: Int64?
    /// Nil unless a running node has a `cluster.secondary-secret`.
    package var secondarySecret: SecondarySecretDocument?

    package enum Level: String, Codable, Sendable {
        case healthy
        case warning
        case critical
    }

    /// A problem and the apps it affects.
    package struct Problem: Codable, Sendable {
        /// See `Alarm.kind`.
        package var code: String
        package var level: Level
        /// The affected resource, such as the API path whose quota is used up.
        package var subject: String?
        package var errcode: Int?
        package var summary: String
        /// What to do about it.
        package var advice: String?
        /// The first five of `appCount` apps, or none if the problem is with a node or with Redis.
        package var apps: [Credential]
        package var appCount: Int
    }

    /// The node that served this response.
    package struct RespondingNode: Codable, Sendable {
        package var name: String
        package var address: String
        package var role: String
        package var uptimeSeconds: Int64
    }

    /// An entry in the cluster's list of nodes.
    package struct Peer: Codable, Sendable {
        package var name: String
        package var address: String
        package var state: ClusterMember.State
        /// Whether a lost node is known to have crashed.
        package var crashed: Bool
        /// The number of crashes in the last hour.
        package var crashes: Int
        /// See `ClusterMember.unqueuedEvents`.
        package var unqueuedEvents: Int
        package var leader: Bool
        package var lastSeenMs: Int64
        /// Whether it passes `/readyz`.
        package var ready: Bool
        package var faults: [NodeFault]
        /// The running nodes that it cannot reach.
        package var unreachable: [NodeName]
        /// The version of wxkeeper that it runs.
        package var version: String?
        /// A fingerprint of the apps and clients in the node's configuration file, for comparing nodes.
        package var configuration: String?
        /// An RFC 3339 timestamp from the node's own clock.
        package var startedAt: String?
        /// The time of the last successful reload, or nil if there was none.
        package var reloadedAt: String?
        /// When WeChat last gave it a token, or nil if that has not happened since it started.
        package var fetchedAt: String?
        /// A fingerprint that is equal for nodes that can serve each other's tokens.
        package var accounts: String?
    }

    /// An app's token, or one of its tickets.
    package struct Credential: Codable, Sendable {
        /// For a ticket, `APPID#TYPE`.
        package var appid: String
        package var name: String?
        /// The app's `kind`.
        package var kind: String?
        /// Where the app is defined.
        package var source: Registry.Source?
        /// `TokenType.name`, or `none` for an app without a token.
        package var tokenType: String
        package var isHealthy: Bool
        package var state: CredentialCondition
        package var version: UInt64
        package var fingerprint: String?
        /// Why it was fetched: the raw value of a `FetchCause`.
        package var cause: String?
        package var secondsLeft: Int64?
        package var lifetimeSeconds: Int64?
        package var ageSeconds: Int64?
        /// Why the last call to WeChat failed.
        package var lastFailure: Cause?
        /// The time until the next fetch attempt.
        ///
        /// On a follower, this is set only after WeChat rejects a call.
        package var nextAttemptSeconds: Int64?
        package var rotationsToday: Int

        private enum CodingKeys: String, CodingKey {
            case appid, name, kind, source, state, version, fingerprint, cause
            case secondsLeft, lifetimeSeconds, ageSeconds, nextAttemptSeconds, rotationsToday
            case tokenType = "type"
            case isHealthy = "healthy"
            case lastFailure = "error"
        }
    }

    package struct Cause: Codable, Sendable {
        package var code: String
        package var errcode: Int?
        package var summary: String
    }

    /// Pagination details for `apps`.
    package struct Listing: Codable, Sendable {
        package var total: Int
        /// The number of credentials that match the search.
        package var found: Int
        /// The page number, starting at 1.
        package var page: Int
        package var pages: Int
        /// The page size.
        package var limit: Int
    }

    /// The responding node's counters since it started.
    package struct Counters: Codable, Sendable {
        package var apps: Int
        package var unhealthyApps: Int
        /// The time until the first token expires, or zero if one is missing.
        package var secondsLeft: Int64?
        /// Tokens and tickets served.
        package var reads: Int
        package var fetchesSucceeded: Int
        package var fetchesFailed: Int
    }
}
