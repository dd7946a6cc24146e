import Basics
import HTTPTypes
package import KeeperConfiguration
import KeeperCore
package import Localization

extension Directory.KeyHolder {
    /// Authenticates a caller that sent the app's AppSecret as its key.
    ///
    /// All such callers share one synthetic client. Returns nil if `text` is not the AppSecret or `drop-in` does not
    /// allow this.
    package init?(appSecret text: String, of app: App) {
        guard app.acceptsSecretAsKey, Crypto.isEqual(app.secret.reveal().utf8, text.utf8) else { return nil }
        let client = Client(holdingSecretOf: app)
        self.init(client: client, key: client.keys[0])
    }
}

extension Directory {
    /// Returns the client with this id, including the synthetic client for callers that send an AppSecret.
    func clientOrAppSecretHolder(id: String) -> Client? {
        if let client = client(id: id) { return client }
        guard id.hasPrefix(Client.appSecretPrefix) else { return nil }

        let appID = String(id.dropFirst(Client.appSecretPrefix.count))
        guard let app = app(id: appID), app.acceptsSecretAsKey else { return nil }
        return Client(holdingSecretOf: app)
    }
}

extension Client {
    fileprivate static let appSecretPrefix = "appsecret:"

    fileprivate init(holdingSecretOf app: App) {
        let permissions: Set<Client.Permission> = [.read, .refresh, .login]
        self.init(id: Self.appSecretPrefix + app.id.rawValue, key: app.secret, apps: [app.id], permissions: permissions)
    }

    /// Throws 403 unless the client has the permission.
    package func require(_ permission: Permission) throws(APIError) {
        guard can(permission) else { throw rejection(.permissionMissing(client: id, permission: permission.rawValue)) }
    }

    /// Returns a 403 error that is attributed to this client.
    package func rejection(_ message: Message, errcode: Int? = nil) -> APIError {
        APIError(.forbidden, message, client: id, errcode: errcode)
    }
}
