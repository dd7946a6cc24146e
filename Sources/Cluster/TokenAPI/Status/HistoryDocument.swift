import KeeperCore
import KeeperNode
package import KeeperRegistry
import Localization
import Storage

/// The body of `GET /history`: leadership changes, token events and who changed what, newest first.
package struct HistoryDocument: Codable, Sendable {
    package var terms: [Entry]
    package var rotations: [Entry]
    package var changes: [Entry]
    package var logins: [Entry]
    /// Why the lists have only what clients have done.
    package var error: String?

    /// A `HistoryEntry` in the reader's language, with the name of its app.
    package struct Entry: Codable, Sendable {
        package var atMs: Int64
        package var node: String
        package var type: HistoryEntry.Kind
        package var outcome: HistoryEntry.Outcome
        package var summary: String
        package var reason: String?
        package var client: String?
        package var address: String?
        package var settings: [SettingChange]?
        package var appid: String?
        package var name: String?
        package var fingerprint: String?
        package var epoch: UInt64?
        package var errcode: Int?
        package var tookMs: Int64?

        init(_ entry: HistoryEntry, in language: Language, appName: (CredentialID) -> String?) {
            atMs = entry.atMs
            node = entry.node
            type = entry.kind
            outcome = entry.outcome
            summary = entry.event.message.text(in: language)
            reason = entry.reason?.text(in: language)
            client = entry.client
            address = entry.address
            settings = entry.settings
            appid = entry.app?.description
            name = entry.app.flatMap(appName)
            fingerprint = entry.fingerprint?.rawValue
            epoch = entry.epoch
            errcode = entry.errcode
            tookMs = entry.tookMs
        }
    }

    init(_ history: History, in language: Language, appName: (CredentialID) -> String?) {
        func describe(_ entry: HistoryEntry) -> Entry {
            Entry(entry, in: language, appName: appName)
        }
        terms = history.terms.map(describe)
        rotations = history.rotations.map(describe)
        changes = history.changes.map(describe)
        logins = history.logins.map(describe)
        error = history.error.map { Message.historyUnreadable(cause: $0.message).sentence(in: language) }
    }
}
