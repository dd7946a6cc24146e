internal import KeeperCore
internal import KeeperHTTP

extension AuditRecord {
    /// So many names of a kind are written out.
    private static let mostNames = 20

    /// What the audit is told of a configuration that was read again.
    /// - Parameter clients: those that are new, gone, or may do something else.
    static func reload(_ reload: Reload, clients: [String]) -> AuditRecord {
        let changes = [
            ("apps added", reload.added.map(\.rawValue)), ("apps removed", reload.removed.map(\.rawValue)),
            ("apps changed", reload.changed.map(\.rawValue)), ("clients changed", clients),
            ("changed for the next start", reload.needsRestart),
        ]
        var record = AuditRecord("reload", .done)
        let told = changes.filter { !$0.1.isEmpty }.map { "\($0): \(names($1))" }
        record.why = told.isEmpty ? "nothing is different" : told.joined(separator: "; ")
        return record
    }

    private static func names(_ names: [String]) -> String {
        let rest = names.count - mostNames
        return names.prefix(mostNames).joined(separator: ", ") + (rest > 0 ? " and \(rest) more" : "")
    }
}
