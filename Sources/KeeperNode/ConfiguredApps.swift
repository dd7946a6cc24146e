import KeeperCore
import Logging
import Synchronization

/// The apps of the current configuration, with their names and secrets; any thread may look them up.
final class ConfiguredApps: Sendable {
    private let appsByID = Mutex<[AppID: App]>([:])

    init(_ apps: [App]) {
        replace(with: apps)
    }

    /// Nil if a reload has removed the app.
    subscript(id: AppID) -> App? { appsByID.withLock { $0[id] } }

    /// The apps whose tokens are copied to Redis for other programs, in no particular order.
    var mirrored: [AppID] {
        let apps = appsByID.withLock { $0 }.values
        return apps.compactMap { $0.mirrors.isEmpty ? nil : $0.id }
    }

    func replace(with apps: [App]) {
        let next = Dictionary(uniqueKeysWithValues: apps.map { ($0.id, $0) })
        appsByID.withLock { $0 = next }
    }

    /// The fields that name a credential's app in the log; none for nil.
    func logMetadata(for id: CredentialID?) -> Logger.Metadata {
        guard let id else { return [:] }

        var metadata: Logger.Metadata = ["app.id": "\(id)"]
        if let app = self[id.app], app.name != app.id.rawValue {
            metadata["app.name"] = "\(app.name)"
        }
        return metadata
    }
}
