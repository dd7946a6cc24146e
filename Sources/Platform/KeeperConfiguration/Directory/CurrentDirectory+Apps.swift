package import KeeperCore
package import Logging

extension CurrentDirectory {
    /// Nil if the app has been removed.
    package subscript(id: AppID) -> App? { value.app(id: id.rawValue) }

    /// The apps whose tokens are copied to Redis for other programs.
    package var mirroredApps: [AppID] {
        value.configuration.apps.compactMap { $0.mirrors.isEmpty ? nil : $0.id }
    }

    /// The log fields that identify a credential's app, or none if `id` is nil.
    package func logMetadata(for id: CredentialID?) -> Logger.Metadata {
        guard let id else { return [:] }
        var metadata: Logger.Metadata = ["app.id": "\(id)"]
        if let app = self[id.app], app.name != app.id.rawValue {
            metadata["app.name"] = "\(app.name)"
        }
        return metadata
    }
}
