import KeeperCore

/// Every node that has been a member, and how its last run ended.
///
/// The store and each node's disk have a copy. Copies merge entry by entry, and a removal is an entry too, so neither
/// an empty Redis nor an outdated node changes the result. All times are on the store's clock.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
struct Roster: Equatable, Codable {
    /// What is known about a run.
    ///
    /// Within a generation, a later case overrides an earlier one.
    enum Phase: Int, Codable {
        case running, lost, crashed, stopped, removed

        var hasEnded: Bool { self != .running && self != .lost }
    }

    struct Entry: Equatable, Codable {
        let incarnation: Incarnation
        let address: String
        let version: String?
        /// Only the node itself increments this, so it can correct whatever other nodes have concluded about it.
        let generation: Int
        var phase: Phase
        var changedAt: Instant
        /// Oldest first.
        var crashes: [Crash]
        /// See `MemberStatus.unqueuedEvents`.
        var unqueuedEvents = 0
        /// Counts the changes to `unqueuedEvents`.
        var revision = 0

        /// Decides which of two entries for the same node is newer.
        fileprivate var rank: (Int, Incarnation, Int, Int) { (generation, incarnation, phase.rawValue, revision) }
    }

    struct Crash: Equatable, Codable {
        let incarnation: Incarnation
        let noticedAt: Instant
    }

    /// The roster needs a limit, because containers may start with a new name every time.
    static let maxEntries = 128
    private static let maxCrashesPerNode = 20

    private(set) var entries: [NodeName: Entry] = [:]

    var removed: Set<NodeName> { Set(entries.filter { $0.value.phase == .removed }.keys) }

    func contains(_ process: Member) -> Bool { entries[process.name]?.incarnation == process.incarnation }

    /// Takes the newer entry for each node, and the other copy's entry in a tie.
    mutating func merge(_ other: Roster) {
        entries.merge(other.entries) { ours, theirs in ours.rank > theirs.rank ? ours : theirs }
        trim()
    }

    /// Records that this process is running or has stopped.
    mutating func register(_ me: Member, as phase: Phase, at time: Instant) {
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
    mutating func recordExit(of name: NodeName, incarnation: Incarnation, at time: Instant) -> Bool {
        guard var entry = entries[name], entry.incarnation == incarnation, !entry.phase.hasEnded else { return false }
        entry.phase = .crashed
        entry.changedAt = time
        entry.crashes.append(Crash(incarnation: incarnation, noticedAt: time))
        entry.crashes = entry.crashes.suffix(Self.maxCrashesPerNode)
        entries[name] = entry
        return true
    }

    mutating func recordLoss(of name: NodeName, lastSeenAt time: Instant) {
        entries[name]?.phase = .lost
        entries[name]?.changedAt = time
    }

    /// Updates the count of an absent member.
    mutating func recordUnqueuedEvents(_ count: Int, of name: NodeName) {
        guard let entry = entries[name], entry.phase != .running, entry.unqueuedEvents != count else { return }
        entries[name]?.unqueuedEvents = count
        entries[name]?.revision += 1
    }

    /// Removes a member, or returns false if it is running.
    mutating func remove(_ name: NodeName, at time: Instant) -> Bool {
        guard var entry = entries[name], entry.phase != .running else { return false }
        entry.phase = .removed
        entry.changedAt = max(entry.changedAt, time)
        entry.crashes = []
        entries[name] = entry
        return true
    }

    /// Drops the oldest entries of a full roster.
    ///
    /// Dropping a removal is safe: the entry that it overrode is older still, and is dropped too if it turns up again.
    /// A running node that is dropped registers again.
    private mutating func trim() {
        guard entries.count > Self.maxEntries else { return }
        let oldestFirst = entries.sorted { ($0.value.changedAt, $0.key) < ($1.value.changedAt, $1.key) }
        for (name, _) in oldestFirst.dropLast(Self.maxEntries) {
            entries[name] = nil
        }
    }
}
