/// A random number, never zero, that tells one start of a node from the next.
package typealias Incarnation = UInt64

/// What a node tells the others about itself; sealed in the store.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Member: Hashable, Codable, Sendable {
    package var name: NodeName
    package var incarnation: Incarnation
    /// The URL at which other nodes reach it.
    package var address: String
    /// How long its calls can stay open.
    package var callWindow = Duration.zero
    /// A checksum of its credentials and their token types, which tells whether it fetches all that we wait for.
    ///
    /// `inventoryDigest` cannot tell that, because it also differs over clients, secrets and other settings.
    package var appsDigest: UInt64 = 0
    /// `Inventory.digest`; the shell fills it in.
    package var inventoryDigest: Fingerprint?
    /// Whether it serves something that the store does not hold; see `Duty`.
    var hasProvisional = false
    /// False for a while after it could not reach WeChat, or WeChat refused its address.
    package var reachesWeChat = true
    /// Its other alarms, which the shell encodes and the core only passes on, so that every console shows them.
    package var concerns: [String] = []
    /// When it ticked, on the store's clock; coarse, so that a seal serves many ticks.
    var tickedAt = Instant.origin

    // Only for people to read; the shell fills them in.

    /// The version of wxkeeper that it runs.
    package var version: String?
    /// When its process started, counted from 1970 on its machine's clock.
    package var startedAt: Instant?
    /// When it last applied its file again, on the same clock; nil if it never has.
    package var reloadedAt: Instant?

    /// `Node` and the shell fill in the rest.
    package init(name: NodeName, incarnation: Incarnation, address: String) {
        self.name = name
        self.incarnation = incarnation
        self.address = address
    }
}

/// An entry in the store's list of nodes.
package struct SeenMember: Hashable, Sendable {
    package var member: Member
    /// The time since its last tick.
    package var silence: Duration

    package init(_ member: Member, silence: Duration) {
        self.member = member
        self.silence = silence
    }

    /// Whether it has vanished without shutting down.
    package var isMissing: Bool { silence > Schedule.missingAfter }
}
