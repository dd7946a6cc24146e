package import KeeperCore

extension Directory {
    /// The name of a credential's app, if it has one besides its appid.
    package func appName(of id: CredentialID) -> String? {
        app(id: id.app.rawValue)?.customName
    }
}

extension App {
    /// Nil if it has no name but its appid.
    package var customName: String? { name == id.rawValue ? nil : name }
}
