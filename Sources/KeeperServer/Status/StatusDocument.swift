package import KeeperNode

/// The cluster as one node sees it: the body of `GET /status`, which the page and `wxkeeper status` display.
///
/// It contains no token or secret. JSON keys are in snake case, and sentences are in the language of the request.
package struct StatusDocument: Codable, Sendable {
    /// The level of the gravest concern.
    package var level: Level
    /// The gravest concern in one sentence, or that there is none.
    package var summary: String
    /// What is wrong, gravest first; at most 20.
    package var concerns: [Concern]
    /// `cluster.name`; nil for a single node.
    package var cluster: String?
    package var node: NodeEntry
    package var leader: String?
    package var epoch: UInt64
    package var leaseLeftMs: Int64?
    package var ready: Bool
    /// Why the node is not ready.
    package var reasons: [String]
    /// `reachable`, `unreachable` or `refusing`; `none` for a single node.
    package var redis: String
    package var syncAgeMs: Int64?
    package var stale: Bool
    package var nodes: [Peer]
    /// Nodes that vanished without shutting down; they stay listed for a day.
    package var nodesMissing: [Peer]
    package var counters: Counters
    /// One page of tokens and tickets.
    package var apps: [Credential] = []
    package var listing = Listing()
    /// Whether the client that asked may use `/operate`.
    package var canOperate = false

    package enum Level: String, Codable, Sendable { case well, attention, bad }

    /// One trouble, with all the apps that have it.
    package struct Concern: Codable, Sendable {
        /// See `Message.code`.
        package var code: String
        package var level: Level
        package var errcode: Int?
        package var summary: String
        /// What to do about it.
        package var advice: String?
        /// The first five of `appCount` apps; empty if the trouble is with a node or with Redis.
        package var apps: [Credential] = []
        package var appCount = 0
    }

    /// The node that answers.
    package struct NodeEntry: Codable, Sendable {
        package var name: String
        package var address: String
        package var role: String
        package var uptimeSeconds: Int64
    }

    /// An entry in the cluster's list of nodes.
    package struct Peer: Codable, Sendable {
        package var name: String
        package var address: String
        package var leader: Bool
        package var lastSeenMs: Int64
        /// `unfit` for a while after it failed to reach WeChat, otherwise `fit`.
        package var wechat: String
        /// Whether its apps differ from those of the node that answers.
        package var appsDiffer: Bool
        /// Whether its clients do.
        package var clientsDiffer: Bool
    }

    /// An app's token, or its ticket as `APPID#TYPE`.
    package struct Credential: Codable, Sendable {
        package var appid: String
        package var name: String?
        package var line: String
        package var well: Bool
        package var state: State
        package var version: UInt64
        package var fingerprint: String?
        package var secondsLeft: Int64?
        package var lifeSeconds: Int64?
        package var ageSeconds: Int64?
        /// Why the last call to WeChat failed.
        package var trouble: Cause?
        /// Only the leader knows this.
        package var nextAttemptSeconds: Int64?
        package var rotationsToday: Int
    }

    /// The worst that is true of a credential, gravest first.
    package enum State: String, Codable, Sendable, CaseIterable {
        /// There is none to serve.
        case missing
        /// It is served, but the last attempt to renew it failed.
        case failing
        /// It is served, but may have been replaced.
        case uncertain
        case well
    }

    package struct Cause: Codable, Sendable {
        package var errcode: Int?
        package var summary: String
    }

    /// Which part of all credentials `apps` shows; pages count from 1.
    package struct Listing: Codable, Sendable {
        package var total = 0, found = 0, page = 1, pages = 1, limit = 0
    }

    /// Figures of the node that answers.
    package struct Counters: Codable, Sendable {
        package var apps: Int
        package var appsIll: Int
        /// The least that any token has left; zero if one is missing.
        package var secondsLeft: Int64?
        /// Tokens and tickets served since the start.
        package var reads: Int
        package var refreshesDone: Int
        package var refreshesFailed: Int
    }
}

/// The body of `GET /history`: who led and what became of tokens, newest first.
package struct HistoryDocument: Codable, Sendable {
    package var terms: [Entry]
    package var rotations: [Entry]

    /// A `HistoryEntry` in the reader's language, with the app's name.
    package struct Entry: Codable, Sendable {
        package var atMs: Int64
        package var node: String
        package var what: HistoryEntry.Kind
        package var outcome: HistoryEntry.Outcome
        package var summary: String
        package var reason, client, appid, name, fingerprint: String?
        package var epoch: UInt64?
        package var errcode: Int?
        package var tookMs: Int64?
    }
}
