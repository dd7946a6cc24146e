package import KeeperCore

extension Directory {
    /// Returns the custom name of a credential's app, if it has one.
    package func appName(of id: CredentialID) -> String? {
        app(id: id.app.rawValue)?.customName
    }
}

extension App {
    /// The display name, or nil if it is just the appid.
    package var customName: String? { name == id.rawValue ? nil : name }
}
