import Basics
import KeeperConfiguration
import KeeperCore

/// Who holds each name in a configuration file that can pass to another team: those of WeCom apps and of clients.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
struct FileHolders: Codable, Equatable {
    /// The `corpid` of each WeCom app.
    private var corporations: [String: String] = [:]
    /// Each client's sorted apps with their corporations, or `all`.
    private var clients: [String: [String]] = [:]

    init(_ file: Configuration) {
        for app in file.apps {
            corporations[app.id.rawValue] = app.corporation
        }
        for client in file.clients {
            let accounts = client.apps?.map { "\($0) \(corporations[$0.rawValue, default: ""])" }
            clients[client.id] = accounts?.sorted() ?? ["all"]
        }
    }

    /// Returns a change for each name that has lost its holder.
    func changes(since former: FileHolders) -> [DirectoryChange] {
        var changes: [DirectoryChange] = []
        for (name, corporation) in former.corporations where corporations[name] != corporation {
            let id = AppID(name)
            changes.append(corporations[name] == nil ? .removedApp(id) : .editedApp(id, keys: ["corpid"]))
        }
        for (id, apps) in former.clients where clients[id] != apps {
            changes.append(clients[id] == nil ? .revokedClient(id) : .editedClient(id, keys: ["apps"]))
        }
        return changes
    }
}
