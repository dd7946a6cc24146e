import Basics
import HTTPTypes
package import KeeperConfiguration
import KeeperCore
package import Localization

extension Directory.KeyHolder {
    /// Stands for the callers that send the app's AppSecret as their key, who all share one synthetic client.
    init?(appSecretOf app: App) {
        guard let secret = app.secret else { return nil }
        let client = Client(holding: secret, of: app)
        self.init(client: client, key: client.keys[0])
    }
}

extension Directory {
    /// Call this before rejecting a key, a pass or an appid as unknown.
    ///
    /// - Throws: 503 if another node may know it, so that the caller retries instead of giving up.
    package func requireComplete() throws(APIError) {
        guard mayBeIncomplete else { return }
        throw APIError(.serviceUnavailable, .directoryIncomplete, retryAfter: .seconds(1))
    }

    /// Returns the client with this id, including the synthetic client for callers that send an AppSecret.
    func clientOrAppSecretHolder(id: String) -> Client? {
        if let client = client(id: id) { return client }
        guard id.hasPrefix(Client.appSecretPrefix) else { return nil }

        let appID = String(id.dropFirst(Client.appSecretPrefix.count))
        guard let app = app(id: appID), app.acceptsSecretAsKey, let secret = app.secret else { return nil }
        return Client(holding: secret, of: app)
    }
}

extension Client {
    fileprivate static let appSecretPrefix = "appsecret:"

    fileprivate init(holding secret: Secret, of app: App) {
        let permissions: Set<Client.Permission> = [.read, .refresh, .login]
        self.init(id: Self.appSecretPrefix + app.id.rawValue, key: secret, apps: [app.id], permissions: permissions)
    }

    /// Throws 403 unless the client has the permission.
    package func require(_ permission: Permission) throws(APIError) {
        guard can(permission) else { throw rejection(.permissionMissing(client: id, permission: permission)) }
    }

    /// Returns a 403 error that is attributed to this client.
    package func rejection(_ message: Message, errcode: Int? = nil) -> APIError {
        APIError(.forbidden, message, client: id, errcode: errcode)
    }
}
