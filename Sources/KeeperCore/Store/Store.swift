/// One atomic step in the store that all nodes share.
///
/// Each case is a script in `scripts.lua`. `MemoryStore` does the same in Swift and is the easier one to read.
package indirect enum StoreCommand: Equatable, Sendable {
    /// Renews or takes the lease, records a heartbeat and reads what has changed.
    case tick(Tick)
    /// Frees the lease if this node holds it.
    case release(NodeName)
    /// Opens a call, if the sender holds the lease and the record is still as the sender saw it.
    case begin(AppID, OpenCall, over: Record.Revision?, holder: Incarnation, epoch: Epoch, isInDoubt: Bool)
    /// Stores the result of the open call and clears the marks; marks the record if that call is no longer open.
    case store(AppID, call: OpenCall.ID, Credential)
    /// Closes a call that certainly rotated nothing.
    case finish(AppID, call: OpenCall.ID)
    /// Writes what a node knows if the record still has this version, and never clears a mark.
    ///
    /// It restores lost records and publishes the results of calls that rotate nothing. A record that it creates gets
    /// `placeholder` as its open call.
    case put(AppID, Credential?, FetchFailure?, over: UInt64, placeholder: OpenCall, isInDoubt: Bool)
}

/// What every node sends a few times per second.
package struct Tick: Equatable, Sendable {
    /// The most records read, and the most changes listed, by one tick.
    package static let pageSize = 128

    /// The sender.
    package var member: Member
    /// Whether the sender is shutting down, and so removes itself from the list of nodes.
    package var isLeaving = false
    /// Whether the sender takes a lease that was released.
    package var takesReleased = false
    /// The sender takes the lease if it still shows this heartbeat.
    package var expired: Heartbeat?
    /// The highest epoch the sender has seen, in case the store has forgotten it.
    package var highestEpoch: Epoch = 0
    /// List the changes after this position; nil lists none.
    package var cursor: UInt64?
    /// The records to read.
    package var reads: [AppID] = []

    /// A tick that only records a heartbeat.
    package init(member: Member) { self.member = member }
}

/// The part of the lease that changes while its holder lives; all zero if the lease is missing.
package struct Heartbeat: Equatable, Sendable {
    static let missing = Heartbeat()

    /// The term.
    package var epoch: Epoch
    /// Counts the holder's ticks.
    package var beat: UInt64

    /// Describes a heartbeat.
    package init(epoch: Epoch = 0, beat: UInt64 = 0) { (self.epoch, self.beat) = (epoch, beat) }
}

/// What a node tells the others about itself; sealed in the store.
package struct Member: Hashable, Codable, Sendable {
    /// Its name.
    package var name: NodeName
    /// This start of it.
    package var incarnation: Incarnation
    /// The URL at which other nodes reach it.
    package var address: String
    /// How long its calls can stay open.
    package var callWindow = Duration.zero
    /// A checksum of its apps and their lines.
    package var appsDigest: UInt64 = 0
    /// `Inventory.digest`; the shell fills it in.
    package var inventoryDigest: Fingerprint?
    /// Whether it serves something that the store does not hold; see `Duty`.
    var hasProvisional = false
    /// False for a while after it could not reach WeChat, or WeChat refused its address.
    package var reachesWeChat = true
    /// One of each kind of its `Snapshot.shellAlarms`, so that every node's page can show them; the shell fills it in.
    package var shellAlarms: [Alarm] = []
    /// When it ticked, on the store's clock; coarse, so that a seal serves many ticks.
    var tickedAt = Instant.origin

    /// Describes a node; `Node` fills in the rest.
    package init(name: NodeName, incarnation: Incarnation, address: String) {
        (self.name, self.incarnation, self.address) = (name, incarnation, address)
    }
}

/// An entry in the list of nodes.
package struct SeenMember: Hashable, Sendable {
    /// The node.
    package var member: Member
    /// The time since its last tick.
    package var silence: Duration
    /// Whether it has vanished without shutting down.
    package var isMissing: Bool { silence > Schedule.staleAfter }

    /// Describes an entry.
    package init(_ member: Member, silence: Duration) { (self.member, self.silence) = (member, silence) }
}

/// What the store holds for one credential.
///
/// Only `credential` and `lastFailure` are sealed. Anyone who can write to Redis can forge the rest.
package struct Record: Equatable, Codable, Sendable {
    /// What `begin` compares.
    package struct Revision: Equatable, Sendable {
        /// The record's version.
        package var version: UInt64
        /// Its open call.
        package var call: OpenCall.ID?
    }

    /// The credential's version; zero if there is none.
    package var version: UInt64 = 0
    /// Nil if there is none or its seal does not open.
    package var credential: Credential?
    /// Why the last call failed.
    package var lastFailure: FetchFailure?
    /// A call that was announced and not closed.
    package var call: OpenCall?
    /// Whether WeChat may have issued a newer token than this one.
    package var isInDoubt = false
    /// What `begin` compares.
    package var revision: Revision { Revision(version: version, call: call?.id) }

    /// An empty record.
    package init() {}

    /// Whether it was written without this cluster's secret.
    var isForeign: Bool { version != 0 && credential == nil }
    /// Whether a call is open or the doubt mark is set.
    var isMarked: Bool { isInDoubt || call?.isPlaceholder == false }
}

/// A call to WeChat that may be under way.
package struct OpenCall: Equatable, Codable, Sendable {
    /// Random, not zero, and at most 2^52 in magnitude so that Lua handles it exactly.
    package typealias ID = Int64

    /// Negative for a placeholder, which stands for whatever call a lost record may have held.
    package var id: ID
    /// The call is over this long after it was announced; whole milliseconds.
    package var window: Duration

    /// Describes a call.
    package init(id: ID, window: Duration) { (self.id, self.window) = (id, window) }

    static func placeholder(_ id: ID, window: Duration) -> OpenCall { OpenCall(id: -id, window: window) }
    var isPlaceholder: Bool { id < 0 }
}

/// The store's answer to any command.
package struct StoreReply: Equatable, Sendable {
    /// Changes whenever the store may have lost writes: a restart, a failover, another machine.
    package var server: UInt64
    /// The store's clock.
    package var time: Instant
    /// The records that a tick asked for, or the one record after a write; nil where one is missing.
    package var records: [Record?] = []
    /// False if `begin` needed a replica's acknowledgement and did not get it.
    package var isReplicated = true

    // The rest is filled in by `tick` only.

    /// The lease after the tick.
    package var heartbeat = Heartbeat()
    /// Whether anyone holds it.
    package var isHeld = false
    /// Its holder; nil if there is none or its seal does not open.
    package var holder: Member?
    /// The list of nodes before the tick, by name.
    package var members: [SeenMember] = []
    /// The records that changed after the tick's cursor, oldest first.
    package var changes: [AppID] = []
    /// The position of the last change listed or, if none is, of the newest there is.
    package var cursor: UInt64 = 0

    /// An answer without content.
    package init(server: UInt64, time: Instant) { (self.server, self.time) = (server, time) }
}
