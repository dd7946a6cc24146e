import Basics
import HTTPTypes
package import KeeperConfiguration
import KeeperCore
package import Localization

extension Directory.KeyHolder {
    /// The one client that stands for all who show the app's AppSecret; nil unless this is it and `drop-in` allows that.
    package init?(appSecret text: String, of app: App) {
        guard app.takesSecretAsKey, Crypto.isEqual(app.secret.reveal().utf8, text.utf8) else { return nil }
        let client = Client(holdingSecretOf: app)
        self.init(client: client, key: client.keys[0])
    }
}

extension Directory {
    /// The client with this id, which may be the one that stands for all who show an AppSecret.
    func clientOrAppSecretHolder(id: String) -> Client? {
        if let client = client(id: id) { return client }
        guard id.hasPrefix(Client.appSecretPrefix) else { return nil }

        let appID = String(id.dropFirst(Client.appSecretPrefix.count))
        guard let app = app(id: appID), app.takesSecretAsKey else { return nil }
        return Client(holdingSecretOf: app)
    }
}

extension Client {
    fileprivate static let appSecretPrefix = "appsecret:"

    fileprivate init(holdingSecretOf app: App) {
        let rights: Set<Client.Right> = [.read, .refresh, .login]
        self.init(id: Self.appSecretPrefix + app.id.rawValue, key: app.secret, apps: [app.id], rights: rights)
    }

    /// Throws 403 unless the client has the right.
    package func require(_ right: Right) throws(Failure) {
        guard can(right) else { throw refusal(.rightMissing(client: id, right: right.rawValue)) }
    }

    /// The 403 for something that this client may not do.
    package func refusal(_ message: Message, errcode: Int? = nil) -> Failure {
        Failure(.forbidden, message, client: id, errcode: errcode)
    }
}
