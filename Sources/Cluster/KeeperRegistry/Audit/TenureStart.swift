import KeeperConfiguration
import KeeperCore

/// A change that may give the name of an app or a client to another team, and so begins a new tenure.
struct TenureStart {
    let item: DirectoryItem
    /// In Unix milliseconds.
    let time: Int

    /// Returns nil if the record is of no such change.
    init?(recordedIn record: HistoryEntry) {
        let change: DirectoryChange
        switch record.event {
        case .changed(let made, _), .mayHaveChanged(let made, _): change = made
        default: return nil
        }
        let atChange = Int(record.atMs)
        // A change's details are recorded a millisecond after it, and may name the former holder's subscribers.
        let afterDetails = atChange + 2
        let settings = record.settings?.map(\.name) ?? []

        switch change {
        case .removedApp(let id):
            self.init(of: .app(id), at: afterDetails)
        case .editedApp(let id, let keys) where (keys + settings).contains("corpid"):
            self.init(of: .app(id), at: afterDetails)
        case .revokedClient(let id):
            self.init(of: .client(id), at: afterDetails)
        case .addedApp(let id):
            // Other nodes go on serving a removed app until they learn of it.
            self.init(of: .app(id), at: atChange)
        case .addedClient(let id):
            self.init(of: .client(id), at: atChange)
        case .editedClient(let id, let keys) where (keys + settings).contains("apps"):
            self.init(of: .client(id), at: atChange)
        default:
            return nil
        }
    }

    private init(of item: DirectoryItem, at time: Int) {
        self.item = item
        self.time = time
    }
}

extension HistoryEntry {
    /// The author of the records about edits to a configuration file.
    ///
    /// No client can have this id.
    package static let fileAuthor = "(file)"
}
