import Basics
import HTTPTypes
package import KeeperConfiguration
package import KeeperCore
package import KeeperMessages

extension Directory.KeyHolder {
    /// The one client that stands for all who show the app's AppSecret; nil unless this is it and `drop-in` allows that.
    package init?(appSecret text: String, of app: App) {
        guard app.takesSecretAsKey, Crypto.isEqual(app.secret.reveal().utf8, text.utf8) else { return nil }
        let rights: Set<Client.Right> = [.read, .refresh, .login]
        let client = Client(id: "appsecret:\(app.id)", key: app.secret, apps: [app.id], rights: rights)
        self.init(client: client, key: client.keys[0])
    }
}

extension Client {
    /// Throws 403 unless the client has the right.
    package func require(_ right: Right) throws(Failure) {
        guard can(right) else { throw refusal(.rightMissing(client: id, right: right.rawValue)) }
    }

    /// The 403 for something that this client may not do.
    package func refusal(_ message: Message, errcode: Int? = nil) -> Failure {
        Failure(.forbidden, message, client: id, errcode: errcode)
    }
}
