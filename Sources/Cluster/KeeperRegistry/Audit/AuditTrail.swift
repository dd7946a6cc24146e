import KeeperCore

/// The audit entries that the registry keeps: the newest of each section.
///
/// The newest entries of a union are among the newest of its parts, so nodes agree whatever the order of merging.
struct AuditTrail: Sendable {
    /// Each has its own limit, so that a client that can only log in cannot push out an admin's changes.
    enum Section: Sendable {
        case changes, fileEdits, operations, logins

        /// Returns nil for an event that no client or operator has caused.
        init?(of record: HistoryEntry) {
            switch record.kind {
            case .change where record.client == HistoryEntry.fileAuthor: self = .fileEdits
            case .change, .secretRotation: self = .changes
            case .operatorRequest: self = .operations
            case .login: self = .logins
            case .membership where record.client != nil: self = .operations
            case .takeover, .stepDown, .crash, .membership, .rotation, .repair: return nil
            }
        }

        var capacity: Int {
            switch self {
            case .changes, .fileEdits: Registry.maxAuditedChanges
            case .operations, .logins: 2000
            }
        }
    }

    /// Identifies an audit entry, and orders it among the others.
    struct Position: Hashable, Comparable {
        let counter: Int
        let id: String

        static func < (left: Position, right: Position) -> Bool {
            guard left.counter == right.counter else { return left.counter < right.counter }
            return left.id < right.id
        }
    }

    enum Addition {
        /// The trail has the entry already, or has no room for one that is so old.
        case skipped
        case added(deleting: RegistryEntry?)
    }

    private(set) var sections: [Section: AuditPages] = [:]

    var count: Int { sections.values.map(\.count).reduce(0, +) }
    var entries: [RegistryEntry] { sections.values.flatMap { $0.pages.joined().map(\.entry) } }
    var positions: [Position] { sections.values.flatMap { $0.pages.joined().map(\.position) } }

    /// The highest version counter, or zero if there are no entries.
    var lastCounter: Int { sections.values.compactMap(\.newest?.position.counter).max() ?? 0 }

    subscript(position: Position) -> RegistryEntry? {
        sections.values.compactMap { $0[position] }.first
    }

    /// A section's oldest record, or nil if the section has room, and so cannot have lost an older one.
    func oldest(inFull section: Section) -> HistoryEntry? {
        guard let pages = sections[section], pages.count == section.capacity else { return nil }
        return pages.oldest?.entry.auditRecord
    }

    /// Adds an audit entry, and deletes the oldest one of its section if that is full.
    mutating func add(_ entry: RegistryEntry, to section: Section) -> Addition {
        guard let position = entry.auditPosition else { return .skipped }
        guard sections[section, default: AuditPages()].insert(entry, at: position) else { return .skipped }
        guard sections[section, default: AuditPages()].count > section.capacity else { return .added(deleting: nil) }

        let oldest = sections[section]?.removeOldest()
        return oldest?.position == position ? .skipped : .added(deleting: oldest?.entry)
    }
}

extension RegistryEntry {
    /// Nil unless this is an audit entry.
    var auditRecord: HistoryEntry? {
        guard case .audit(let record) = content else { return nil }
        return record
    }

    /// Nil unless this is an audit entry.
    var auditPosition: AuditTrail.Position? {
        guard case .audit(let id) = header.name, case .audit = content else { return nil }
        return AuditTrail.Position(counter: header.version.counter, id: id)
    }
}
