import Basics
package import KeeperCore

/// The audit trail, whose records are entries like any other, and so are just as durable.
extension Registry {
    package static let maxAuditedChanges = 10_000

    /// The records, in no particular order.
    package var auditRecords: [HistoryEntry] { trail.entries.compactMap(\.auditRecord) }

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
    /// Creates the entry for a record that has a time of its own, so that every node creates the same one.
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

    /// Returns the records of a change that turns one registry into the other, starting with its summary.
    func records(of change: Change, from old: Registry, to new: Registry) -> [HistoryEntry] {
        func record(of summary: DirectoryChange, withSettingsOf item: DirectoryItem) -> HistoryEntry {
            let settings = SettingChange.all(from: old.entry(defining: item), to: new.entry(defining: item))
            var record = self.record(of: settings.isEmpty ? summary : summary.withoutSettingNames)
            record.settings = settings.isEmpty ? nil : settings
            return record
        }

        var details = change.details.map { self.record(of: $0) }
        // Removing an app takes it out of its clients' lists.
        for case .item(.client(let id)) in change.entries.map(\.header.name) where item != .client(id) {
            details.append(record(of: .editedClient(id, keys: []), withSettingsOf: .client(id)))
        }
        // Readers sort by time.
        for index in details.indices {
            details[index].atMs += 1
        }
        return [record(of: change.summary, withSettingsOf: item)] + details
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
