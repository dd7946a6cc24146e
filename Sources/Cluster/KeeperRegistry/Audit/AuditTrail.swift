import HeapModule
import KeeperCore

/// Decides which audit entries the registry keeps: the newest of each section.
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

    private struct Position: Comparable {
        let counter: Int
        let id: String

        static func < (left: Position, right: Position) -> Bool {
            (left.counter, left.id) < (right.counter, right.id)
        }
    }

    private var sections: [Section: Heap<Position>] = [:]

    /// The highest version counter, or zero if there are no entries.
    var lastCounter: Int { sections.values.compactMap(\.max?.counter).max() ?? 0 }

    /// The id of a section's oldest entry, or nil if the section has room, and so cannot have lost an older one.
    func oldest(inFull section: Section) -> String? {
        guard let positions = sections[section], positions.count == section.capacity else { return nil }
        return positions.min?.id
    }

    /// Adds a new entry, and returns the id of the one that no longer fits, which may be the same.
    mutating func add(id: String, counter: Int, to section: Section) -> String? {
        sections[section, default: []].insert(Position(counter: counter, id: id))
        guard sections[section, default: []].count > section.capacity else { return nil }
        return sections[section]?.popMin()?.id
    }
}
