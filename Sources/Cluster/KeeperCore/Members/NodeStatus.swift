/// A random, nonzero number that identifies one run of a node's process.
package typealias Incarnation = UInt64

/// What a node tells the other nodes about itself.
///
/// It travels encrypted, in the node's heartbeat and in its responses to status requests.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct NodeStatus: Hashable, Codable, Sendable {
    private enum CodingKeys: String, CodingKey {
        case name, incarnation, address, callWindow, appsDigest, accountsDigest, appCount, inventoryDigest
        case registryDigest, secrets, hasProvisional, hasUnsavedKeyUses, tickedAt, handover, mayLead
        case isDraining, isReady, hasToken, leader, faults, passingChecks, failingChecks, acceptedApps, rejectedApps
        case unreachablePeers, version, startedAt, reloadedAt, fetchedAt
        // Every released version requires this key, and skips entries that it cannot read.
        case sections = "problems"
    }

    package var name: NodeName
    package var incarnation: Incarnation
    /// The URL at which other nodes reach it.
    package var address: String
    /// How long the node's calls can stay open (its W).
    package var callWindow = Duration.zero
    /// A checksum of the node's credential ids and token types.
    ///
    /// Other nodes use it to tell whether this one fetches everything they need. `inventoryDigest` is not suitable for
    /// that, because it also covers clients, secrets and other settings.
    package var appsDigest: UInt64 = 0
    /// Like `appsDigest`, but also covers each `CredentialSpec.account`.
    ///
    /// Nodes with the same value can serve each other's tokens. It covers secrets, so never display it.
    package var accountsDigest: Fingerprint?
    var appCount = 0
    /// A hash of the node's *inventory*: the apps and clients in its file.
    ///
    /// It covers secrets, so never display it.
    package var inventoryDigest: Fingerprint?
    /// A hash of the run-time changes that it knows, set by the shell.
    ///
    /// It covers secrets too.
    package var registryDigest: UInt64?
    /// Set by the shell, and nil on a single node.
    package var secrets: SecretUse?
    /// Whether the node serves a provisional credential, which is not in the store (see `Duty`).
    var hasProvisional = false
    /// What the node's other parts have to say, such as its alarms.
    ///
    /// The shell encodes them, and the core passes them on unchanged.
    package var sections: [String] = []
    /// Whether it has seen keys in use, and cannot write that to the store.
    ///
    /// Set by the shell.
    package var hasUnsavedKeyUses: Bool?
    /// When the node ticked, on the store's clock.
    ///
    /// It is coarse so that one encrypted value can be reused for many ticks.
    var tickedAt = Instant.origin
    /// Whom it last handed the lease to.
    var handover: Handover?
    /// False while it stays out of elections, because it has the wrong `cluster.secret` (see `Admission`).
    var mayLead = true

    // The node's health.
    package var isDraining = false
    /// Whether it passes `/readyz`, set by the shell.
    package var isReady = false
    /// Whether it has a valid token for any app, set by the shell.
    package var hasToken = false
    /// The node whose lease it has seen, unless that has expired.
    var leader: NodeName?
    package var faults: [NodeFault] = []
    /// The checks that it has just passed or last failed.
    ///
    /// See `HealthCheck`.
    var passingChecks: [NodeFault] = []
    var failingChecks: [NodeFault] = []
    /// The apps for which WeChat accepted or rejected its address in a check.
    ///
    /// See `AddressChecks`.
    var acceptedApps: [AppID] = []
    package var rejectedApps: [AppID] = []
    /// The peers that send heartbeats, but do not respond to it.
    package var unreachablePeers: [NodeName] = []

    // These are for display only, and are set by the shell.

    /// The version of wxkeeper that it runs.
    package var version: String?
    /// When the node's process started, as Unix time on its own machine's clock.
    package var startedAt: Instant?
    /// When the node last reloaded its configuration file, on the same clock, or nil if it never has.
    package var reloadedAt: Instant?
    /// When WeChat last gave this process a token or ticket, on the same clock and to ten seconds, or nil if it never has.
    package var fetchedAt: Instant?

    /// Creates a status with only the node's identity.
    ///
    /// `Node` and the shell set the other properties.
    package init(name: NodeName, incarnation: Incarnation, address: String) {
        self.name = name
        self.incarnation = incarnation
        self.address = address
    }
}

extension NodeStatus {
    /// Names the node that should lead after the term `epoch`.
    struct Handover: Hashable, Codable {
        var epoch: Epoch
        var successor: Incarnation
    }

    /// Whether its last tick succeeded.
    var hasStore: Bool { passingChecks.contains(.redis) }
}

/// An entry in the store's list of nodes.
package struct SeenMember: Hashable, Sendable {
    package var status: NodeStatus
    /// The time since its last tick.
    package var silence: Duration
    /// Whether `wxkeeper release` found that the process had ended without shutting down.
    package var hasCrashed: Bool

    package init(_ status: NodeStatus, silence: Duration, hasCrashed: Bool = false) {
        self.status = status
        self.silence = silence
        self.hasCrashed = hasCrashed
    }

    /// Whether the node has stopped ticking without shutting down.
    package var isMissing: Bool { hasCrashed || silence > Schedule.missingAfter }
}
