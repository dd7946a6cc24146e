import Basics
package import KeeperCore

/// The audit trail, whose records are entries like any other, and so are just as durable.
extension Registry {
    package static let maxAuditedChanges = 10_000

    /// The records, in no particular order.
    package var auditRecords: [HistoryEntry] {
        entries.values.compactMap { entry in
            guard case .audit(let record) = entry.content else { return nil }
            return record
        }
    }

    /// Returns the entries for new records, which follow all known ones even if a clock is wrong.
    func entries(recording records: [HistoryEntry], versionID: UInt32) -> [RegistryEntry] {
        var counter = trail.lastCounter
        return records.map { record in
            counter = max(Int(record.atMs), min(counter, .max - 1) + 1)
            return RegistryEntry(record, version: RegistryEntry.Version(counter: counter, id: versionID))
        }
    }
}

extension RegistryEntry {
    /// Creates the entry for a record from the history of format 1, which is the same on every node.
    init(importing record: HistoryEntry) {
        self.init(record, version: Version(counter: Int(record.atMs), id: 0))
    }

    fileprivate init(_ record: HistoryEntry, version: Version) {
        let id = Crypto.sha256(JSON.encode(record) + version.description.utf8).prefix(12).hex
        let header = Header(
            name: .audit(id: id),
            version: version,
            author: record.client ?? "",
            changedAt: Int(record.atMs / 1000)
        )
        self.init(Stored(header: header, record: record))
    }
}

extension HistoryEntry {
    /// Whether the entry belongs in the audit trail, and not in the store's history lists.
    package var isAudited: Bool { AuditTrail.Section(of: self) != nil }
}

extension ChangeRequest {
    /// Returns the record of something that this request does.
    package func record(of change: DirectoryChange, isConfirmed: Bool = true) -> HistoryEntry {
        var record = HistoryEntry(
            isConfirmed ? .changed(change, by: author) : .mayHaveChanged(change, by: author),
            by: HistoryEntry.Author(client: author, address: authorAddress?.description),
            app: change.app.map { CredentialID($0) }
        )
        record.node = node
        record.atMs = atMs
        return record
    }

    /// Returns the records of a change that turns one registry into the other.
    func records(of change: Change, from old: Registry, to new: Registry) -> [HistoryEntry] {
        let settings = SettingChange.all(from: old.entry(defining: item), to: new.entry(defining: item))
        var summary = record(of: settings.isEmpty ? change.summary : change.summary.withoutSettingNames)
        summary.settings = settings.isEmpty ? nil : settings
        // Readers sort by time, so make the details follow the summary.
        return [summary]
            + change.details.enumerated().map { index, detail in
                var record = record(of: detail)
                record.atMs += Int64(index) + 1
                return record
            }
    }
}

extension DirectoryChange {
    fileprivate var withoutSettingNames: DirectoryChange {
        switch self {
        case .editedClient(let id, _): .editedClient(id, keys: [])
        case .editedApp(let id, let keys) where keys != ["secret"]: .editedApp(id, keys: [])
        default: self
        }
    }
}
