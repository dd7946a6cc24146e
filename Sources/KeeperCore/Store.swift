/// One atomic step in the store that all nodes share.
///
/// Each case is a script in `scripts.lua`. `MemoryStore` does the same in Swift and is the easier one to read.
public indirect enum StoreCommand: Equatable, Sendable {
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
    case put(AppID, Credential?, Trouble?, over: UInt64, placeholder: OpenCall, isInDoubt: Bool)
}

/// What every node sends a few times per second.
public struct Tick: Equatable, Sendable {
    /// The most records read, and the most changes listed, by one tick.
    public static let pageSize = 128

    /// The sender.
    public var member: Member
    /// Whether the sender is shutting down, and so removes itself from the list of nodes.
    public var isLeaving = false
    /// Whether the sender takes a lease that was released.
    public var takesReleased = false
    /// The sender takes the lease if it still shows this heartbeat.
    public var expired: Heartbeat?
    /// The highest epoch the sender has seen, in case the store has forgotten it.
    public var highestEpoch: Epoch = 0
    /// List the changes after this position; nil lists none.
    public var cursor: UInt64?
    /// The records to read.
    public var reads: [AppID] = []

    /// A tick that only records a heartbeat.
    public init(member: Member) { self.member = member }
}

/// The part of the lease that changes while its holder lives; all zero if the lease is missing.
public struct Heartbeat: Equatable, Sendable {
    static let missing = Heartbeat()

    /// The term.
    public var epoch: Epoch
    /// Counts the holder's ticks.
    public var beat: UInt64

    /// Describes a heartbeat.
    public init(epoch: Epoch = 0, beat: UInt64 = 0) { (self.epoch, self.beat) = (epoch, beat) }
}

/// What a node tells the others about itself; sealed in the store.
public struct Member: Hashable, Codable, Sendable {
    /// Its name.
    public var name: NodeName
    /// This start of it.
    public var incarnation: Incarnation
    /// The URL at which other nodes reach it.
    public var address: String
    /// How long its calls can stay open.
    public var callWindow = Duration.zero
    /// A checksum of its apps and their lines.
    public var appsDigest: UInt64 = 0
    /// `Inventory.digest`; the shell fills it in.
    public var inventoryDigest: Fingerprint?
    /// Whether it serves something that the store does not hold; see `Duty`.
    var hasProvisional = false
    /// False for a while after it could not reach WeChat, or WeChat refused its address.
    public var reachesWeChat = true
    /// One of each kind of its `Snapshot.shellAlarms`, so that every node's page can show them; the shell fills it in.
    public var shellAlarms: [Alarm] = []
    /// When it ticked, on the store's clock; coarse, so that a seal serves many ticks.
    var tickedAt = Instant.origin

    /// Describes a node; `Node` fills in the rest.
    public init(name: NodeName, incarnation: Incarnation, address: String) {
        (self.name, self.incarnation, self.address) = (name, incarnation, address)
    }
}

/// An entry in the list of nodes.
public struct SeenMember: Hashable, Sendable {
    /// The node.
    public var member: Member
    /// The time since its last tick.
    public var silence: Duration
    /// Whether it has vanished without shutting down.
    public var isMissing: Bool { silence > Schedule.staleAfter }

    /// Describes an entry.
    public init(_ member: Member, silence: Duration) { (self.member, self.silence) = (member, silence) }
}

/// What the store holds for one credential.
///
/// Only `credential` and `trouble` are sealed. Anyone who can write to Redis can forge the rest.
public struct Record: Equatable, Codable, Sendable {
    /// What `begin` compares.
    public struct Revision: Equatable, Sendable {
        /// The record's version.
        public var version: UInt64
        /// Its open call.
        public var call: OpenCall.ID?
    }

    /// The credential's version; zero if there is none.
    public var version: UInt64 = 0
    /// Nil if there is none or its seal does not open.
    public var credential: Credential?
    /// Why the last call failed.
    public var trouble: Trouble?
    /// A call that was announced and not closed.
    public var call: OpenCall?
    /// Whether WeChat may have issued a newer token than this one.
    public var isInDoubt = false
    /// What `begin` compares.
    public var revision: Revision { Revision(version: version, call: call?.id) }

    /// An empty record.
    public init() {}

    /// Whether it was written without this cluster's secret.
    var isForeign: Bool { version != 0 && credential == nil }
    /// Whether a call is open or the doubt mark is set.
    var isMarked: Bool { isInDoubt || call?.isPlaceholder == false }
}

/// A call to WeChat that may be under way.
public struct OpenCall: Equatable, Codable, Sendable {
    /// Random, not zero, and at most 2^52 in magnitude so that Lua handles it exactly.
    public typealias ID = Int64

    /// Negative for a placeholder, which stands for whatever call a lost record may have held.
    public var id: ID
    /// The call is over this long after it was announced; whole milliseconds.
    public var window: Duration

    /// Describes a call.
    public init(id: ID, window: Duration) { (self.id, self.window) = (id, window) }

    static func placeholder(_ id: ID, window: Duration) -> OpenCall { OpenCall(id: -id, window: window) }
    var isPlaceholder: Bool { id < 0 }
}

/// The store's answer to any command.
public struct StoreReply: Equatable, Sendable {
    /// Changes whenever the store may have lost writes: a restart, a failover, another machine.
    public var server: UInt64
    /// The store's clock.
    public var time: Instant
    /// The records that a tick asked for, or the one record after a write; nil where one is missing.
    public var records: [Record?] = []
    /// False if `begin` needed a replica's acknowledgement and did not get it.
    public var isReplicated = true

    // The rest is filled in by `tick` only.

    /// The lease after the tick.
    public var heartbeat = Heartbeat()
    /// Whether anyone holds it.
    public var isHeld = false
    /// Its holder; nil if there is none or its seal does not open.
    public var holder: Member?
    /// The list of nodes before the tick, by name.
    public var members: [SeenMember] = []
    /// The records that changed after the tick's cursor, oldest first.
    public var changes: [AppID] = []
    /// The position of the last change listed or, if none is, of the newest there is.
    public var cursor: UInt64 = 0

    /// An answer without content.
    public init(server: UInt64, time: Instant) { (self.server, self.time) = (server, time) }
}

/// Why a command has no answer.
public enum StoreError: Error, Hashable, Sendable {
    /// There is no connection.
    case unreachable(Trouble)
    /// No answer came in time; the command may have run, or may still run.
    case timedOut
    /// The store answered with an error.
    case rejected(Trouble)

    /// The error for people.
    public var trouble: Trouble {
        switch self {
        case .unreachable(let trouble), .rejected(let trouble): trouble
        case .timedOut: Trouble("no-answer")
        }
    }

    var refusal: Trouble? { if case .rejected(let refusal) = self { refusal } else { nil } }
}
