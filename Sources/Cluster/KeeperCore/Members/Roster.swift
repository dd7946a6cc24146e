import Basics

/// Every node that has been a member, and how its last run ended.
///
/// The store and each node's disk have a copy. Copies merge entry by entry, and a removal is an entry too, so neither
/// an empty Redis nor an outdated node changes the result. All times are on the store's clock.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Roster: Equatable, Codable, Sendable {
    /// What is known about a run.
    ///
    /// Within a generation, a later case overrides an earlier one.
    package enum Phase: Int, Codable, Sendable {
        case running, lost, crashed, stopped, removed

        package var hasEnded: Bool { self != .running && self != .lost }
    }

    package struct Entry: Equatable, Codable, Sendable {
        package let incarnation: Incarnation
        package let address: String
        let version: String?
        /// Only the node itself increments this, so it can correct whatever other nodes have concluded about it.
        let generation: Int
        package var phase: Phase
        var changedAt: Instant
        /// Oldest first.
        var crashes: [Crash]
        /// Written by older versions, which require both keys, and used while the node has no `Backlog`.
        var unqueuedEvents = 0
        var revision = 0

        /// Decides which of two entries for the same node is newer.
        fileprivate var rank: (Int, Incarnation, Int, Int) { (generation, incarnation, phase.rawValue, revision) }

        /// See `ClusterMember.crashAges`.
        func crashAges(at time: Instant) -> [Duration] {
            // An age is negative if the store's clock has gone back.
            crashes.map { time - $0.noticedAt }.filter { !$0.isAbove(ClusterMember.crashWindow) }
        }
    }

    struct Crash: Equatable, Codable {
        let incarnation: Incarnation
        let noticedAt: Instant
    }

    /// The callback events on a node's disk, as last reported.
    package struct Backlog: Equatable, Codable, Sendable {
        /// Counts the changes, so that the newer copy wins.
        package var revision = 0
        /// See `ClusterMember.unqueuedEvents`.
        package var unqueuedEvents = 0
        /// JSON that only the callbacks read, or empty if there is none.
        package var details = ""
    }

    /// The roster needs a limit, because containers may start with a new name every time.
    static let maxEntries = 128
    private static let maxCrashesPerNode = 20
    /// `scripts.lua` ignores a roster of more than 512 KB, after escaping and Base64.
    static let maxDetailBytes = 160_000

    package private(set) var entries: [NodeName: Entry] = [:]
    /// Kept apart from the entries, because a backlog outlasts a run.
    private var backlogs: [NodeName: Backlog]?

    package init() {}

    package var removed: Set<NodeName> { Set(entries.filter { $0.value.phase == .removed }.keys) }

    package func contains(_ process: NodeStatus) -> Bool { entries[process.name]?.incarnation == process.incarnation }

    /// The backlog of each member that has not been removed.
    package var memberBacklogs: [NodeName: Backlog] {
        let members = entries.filter { $0.value.phase != .removed }.keys
        return Dictionary(uniqueKeysWithValues: members.map { ($0, backlogs?[$0] ?? Backlog()) })
    }

    func unqueuedEvents(of name: NodeName) -> Int {
        backlogs?[name]?.unqueuedEvents ?? entries[name]?.unqueuedEvents ?? 0
    }

    /// Whether this process is known to have stopped or crashed.
    func hasEnded(_ process: NodeStatus) -> Bool { contains(process) && entries[process.name]?.phase.hasEnded == true }

    /// The identity and the version of a node's last process.
    func member(_ name: NodeName) -> NodeStatus? {
        guard let entry = entries[name] else { return nil }
        var member = NodeStatus(name: name, incarnation: entry.incarnation, address: entry.address)
        member.version = entry.version
        return member
    }

    /// Takes the newer entry for each node, and the other copy's entry in a tie.
    package mutating func merge(_ other: Roster) {
        entries.merge(other.entries) { ours, theirs in ours.rank > theirs.rank ? ours : theirs }
        for (name, theirs) in other.backlogs ?? [:] where theirs.revision >= backlogRevision(of: name) {
            setBacklog(theirs, of: name)
        }
        trim()
    }

    /// Records that this process is running or has stopped.
    package mutating func register(_ me: NodeStatus, as phase: Phase, at time: Instant) {
        let previous = entries[me.name]
        if let previous, previous.incarnation == me.incarnation {
            let isRemovedWhileStopping = phase == .stopped && previous.phase == .removed
            if previous.phase == phase || isRemovedWhileStopping { return }
        }
        entries[me.name] = Entry(
            incarnation: me.incarnation,
            address: me.address,
            version: me.version,
            generation: (previous?.generation ?? 0) + 1,
            phase: phase,
            changedAt: time,
            // This process has not crashed, even if `wxkeeper release` was run while it was alive.
            crashes: previous?.crashes.filter { $0.incarnation != me.incarnation } ?? []
        )
        trim()
    }

    /// Records that a process is gone, and returns whether that is a newly discovered crash.
    package mutating func recordExit(of name: NodeName, incarnation: Incarnation, at time: Instant) -> Bool {
        guard var entry = entries[name], entry.incarnation == incarnation, !entry.phase.hasEnded else { return false }
        entry.phase = .crashed
        entry.changedAt = time
        entry.crashes.append(Crash(incarnation: incarnation, noticedAt: time))
        entry.crashes = entry.crashes.suffix(Self.maxCrashesPerNode)
        entries[name] = entry
        return true
    }

    package mutating func recordLoss(of name: NodeName, lastSeenAt time: Instant) {
        entries[name]?.phase = .lost
        entries[name]?.changedAt = time
    }

    /// Stores edited `memberBacklogs`, or returns false and stores none if one of them has changed since it was read.
    package mutating func update(_ edited: [NodeName: Backlog]) -> Bool {
        guard edited.allSatisfy({ $0.value.revision == backlogRevision(of: $0.key) }) else { return false }
        for (name, var backlog) in edited {
            backlog.revision += 1
            setBacklog(backlog, of: name)
        }
        trim()
        return true
    }

    /// Removes a member, or returns false if it is running.
    package mutating func remove(_ name: NodeName, at time: Instant) -> Bool {
        guard var entry = entries[name], entry.phase != .running else { return false }
        entry.phase = .removed
        entry.changedAt = max(entry.changedAt, time)
        entry.crashes = []
        entries[name] = entry
        setBacklog(Backlog(revision: backlogRevision(of: name) + 1), of: name)
        return true
    }

    private func backlogRevision(of name: NodeName) -> Int { backlogs?[name]?.revision ?? 0 }

    private mutating func setBacklog(_ backlog: Backlog, of name: NodeName) {
        guard entries[name] != nil else { return }
        backlogs = backlogs ?? [:]
        backlogs?[name] = backlog
    }

    /// Drops the oldest entries of a full roster, and the largest details, but not their counts.
    ///
    /// Dropping a removal is safe: the entry that it overrode is older still, and is dropped too if it turns up again.
    /// A running node that is dropped registers again.
    private mutating func trim() {
        let oldestFirst = entries.sorted { ($0.value.changedAt, $0.key) < ($1.value.changedAt, $1.key) }
        for (name, _) in oldestFirst.dropLast(Self.maxEntries) {
            entries[name] = nil
            backlogs?[name] = nil
        }

        var room = Self.maxDetailBytes
        let sizes = (backlogs ?? [:]).map { (bytes: $0.value.details.utf8.count, name: $0.key) }
        for (bytes, name) in sizes.sorted(by: <) {
            room -= bytes
            if room < 0 {
                backlogs?[name]?.details = ""
            }
        }
    }
}
