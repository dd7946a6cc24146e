/// What health checks and load balancers need to know about a node.
public struct NodeHealth: Equatable, Sendable {
    /// What a node does in the cluster.
    public enum Role: String, Sendable { case follower, leader }

    /// Why callers should not be sent to a node.
    public enum ReasonNotReady: String, Sendable, CaseIterable {
        /// It is shutting down.
        case draining
        /// Its loop has stopped.
        case stuck
        /// It has not read the store yet.
        case starting
        /// The leader has not yet tried to fetch every token.
        case appsNotAskedYet
        case noValidToken
        /// It has lost the store, and cannot check its classic tokens, or has a dead one and reaches no peer.
        case outOfStep

        /// The reason for people.
        public var trouble: Trouble { Trouble("not-ready.\(rawValue)") }
    }

    /// The most entries in `ill`.
    public static let mostIll = 20

    /// The node.
    public var node: NodeName
    /// Whether it leads.
    public var role: Role
    /// The leader it knows of.
    public var leader: NodeName?
    /// The current term.
    public var epoch: Epoch
    /// What is left of the leader's lease.
    public var leaseLeft: Duration?
    /// Whether the last tick succeeded.
    public var isStoreReachable: Bool
    /// The error that the store answers with.
    public var storeRefusal: Trouble?
    /// The time since the store last confirmed what the node knows; nil if it never has.
    public var syncAge: Duration?
    /// Empty if the node is ready.
    public var reasonsNotReady: [ReasonNotReady]
    /// Whether its answers say `stale`.
    public var isStale: Bool
    /// The number of apps, without their tickets.
    public var appCount: Int
    /// The first tokens and tickets that are not well.
    public var ill: [AppStatus]
    /// The number of apps with a token or ticket that is not well.
    public var illCount: Int
    /// Whether callers should be sent here.
    public var isReady: Bool { reasonsNotReady.isEmpty }
}

/// The cluster as one node sees it; contains no secret.
public struct NodeStatus: Equatable, Sendable {
    /// The node's health.
    public var health: NodeHealth
    /// The node itself.
    public var me: Member
    /// The time since it started.
    public var uptime: Duration
    /// All nodes by name, including those that are missing.
    public var members: [SeenMember]
    /// Every token and ticket by name.
    public var apps: [AppStatus]
    /// What a person should look at.
    public var alarms: [Alarm]
}

/// A token or ticket without its secret.
public struct AppStatus: Equatable, Sendable {
    /// Its name.
    public var app: AppID
    /// Where it comes from.
    public var line: CredentialLine
    /// Its version; zero if there is none.
    public var version: UInt64
    /// The term in which it was fetched.
    public var epoch: Epoch
    /// Its fingerprint.
    public var fingerprint: Fingerprint?
    /// What is left of its life; zero if it counts as dead.
    public var left: Duration?
    /// The life that WeChat gave it.
    public var life: Duration?
    /// The time since it was fetched.
    public var age: Duration?
    /// Whether it is dead, or a call may have replaced it.
    public var isInDoubt: Bool
    /// Why the last call failed.
    public var trouble: Trouble?
    /// The time until the next call; a follower knows it only after WeChat has refused one.
    public var nextAttempt: Duration?
    /// The rotations that this node has seen in its current period of 24 hours.
    public var rotationsToday: Int
    /// Nil unless a token died early within the last day.
    public var externalRotations: ExternalRotations?
    /// Whether it is valid, not in doubt, and the last call succeeded.
    public var isWell: Bool { left ?? .zero > .zero && !isInDoubt && trouble == nil }
}

/// Tokens that ended although no node of this cluster replaced them.
public struct ExternalRotations: Hashable, Sendable {
    /// How many this node has seen.
    public var count: Int
    /// The time since the last one.
    public var age: Duration
}

/// Something that a person should look at.
public struct Alarm: Hashable, Codable, Sendable {
    /// The names that monitoring sees, the gravest first.
    public enum Kind: String, Codable, Sendable, CaseIterable {
        case notReady = "not-ready"
        case storeUnreachable = "redis-unreachable"
        case storeRefuses = "redis-refusing"
        /// A single node cannot use its disk.
        case stateFile = "state-file"
        case foreignWriting = "redis-foreign"
        case noLeader = "no-leader"
        case noToken = "no-token"
        /// The node runs on with its previous configuration, and may not start again.
        case reloadFailed = "reload-failed"
        /// A classic token cannot be renewed while the store is away.
        case classicExpiring = "classic-expiring"
        case nameContested = "name-contested"
        case clientsDiffer = "clients-differ"
        case appsDiffer = "apps-differ"
        /// WeChat rejects the app's configuration.
        case stopped
        /// WeChat refuses calls through this node's gateway.
        case addressRefused = "address-refused"
        case externalRotation = "external-rotation"
        case nodeMissing = "node-missing"
        case failing
    }

    /// The app; nil if the alarm is about the node or the cluster.
    public var app: AppID?
    /// Its name.
    public var kind: Kind
    /// What is wrong.
    public var trouble: Trouble

    /// How long the token has left, if the alarm is `classicExpiring`.
    public var timeLeft: Duration? {
        guard kind == .classicExpiring, case .duration(let time) = trouble["time"] else { return nil }
        return time
    }

    /// Describes an alarm.
    public init(_ kind: Kind, _ trouble: Trouble, app: AppID? = nil) {
        (self.kind, self.trouble, self.app) = (kind, trouble, app)
    }
}
