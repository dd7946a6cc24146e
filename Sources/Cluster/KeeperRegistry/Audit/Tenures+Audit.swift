import KeeperConfiguration
import KeeperCore

extension Tenures {
    /// Begins a new tenure if the record is of a change that may give a name to another team.
    mutating func apply(_ record: HistoryEntry) {
        let change: DirectoryChange
        switch record.event {
        case .changed(let made, _), .mayHaveChanged(let made, _): change = made
        default: return
        }
        let time = Int(record.atMs)
        // A change's details are recorded a millisecond after it, and may name the former holder's subscribers.
        let afterDetails = time + 2
        let settings = record.settings?.map(\.name) ?? []

        switch change {
        case .removedApp(let id):
            begin(.app(id), at: afterDetails)
        case .editedApp(let id, let keys) where (keys + settings).contains("corpid"):
            begin(.app(id), at: afterDetails)
        case .revokedClient(let id):
            begin(.client(id), at: afterDetails)
        case .addedApp(let id):
            // Other nodes go on serving a removed app until they learn of it.
            begin(.app(id), at: time)
        case .addedClient(let id):
            begin(.client(id), at: time)
        case .editedClient(let id, let keys) where (keys + settings).contains("apps"):
            begin(.client(id), at: time)
        default:
            break
        }
    }
}

extension HistoryEntry {
    /// The author of the records about edits to a configuration file.
    ///
    /// No client can have this id.
    package static let fileAuthor = "(file)"
}
