import Basics
import Glibc
import HTTPTypes
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode

/// What a client that can `call` gets instead of a token: `wxp_`, then an HMAC and its claims in hexadecimal.
///
/// Every node can check a pass, and nothing is stored. Removing a client key also ends the passes fetched with it.
struct Pass {
    /// Five minutes more than the `expires_in` we announce, for clocks that differ between nodes.
    static let lifetimeInSeconds = 7500
    static let prefix = "wxp_"
    private static let macSize = 16

    let app: String
    let client: String
    /// In Unix seconds.
    let expiry: Int

    /// - Parameter account: see `App.accountName`.
    func signed(for key: Client.Key, account: String = "", with secret: ClusterSecret) -> String {
        let claims = Array("\(app) \(client) \(expiry)".utf8)
        let mac = Crypto.hmac(key.digest + Crypto.sha256(account.utf8) + claims, key: secret.passKey).prefix(
            Self.macSize
        )
        return Self.prefix + (mac + claims).hex
    }
}

extension Pass {
    /// Reads the claims of whatever has the form of a pass.
    init?(unverified text: String) {
        guard text.utf8.count <= 1024, text.utf8.starts(with: Self.prefix.utf8),
            let bytes = [UInt8](hex: String(utf8: text.utf8.dropFirst(Self.prefix.utf8.count)))
        else { return nil }
        let claims = bytes.dropFirst(Self.macSize).split(separator: UInt8(ascii: " "), maxSplits: 2).map {
            String(utf8: $0)
        }
        guard claims.count == 3, let expiry = Int(claims[2]) else { return nil }
        self.init(app: claims[0], client: claims[1], expiry: expiry)
    }
}

extension KeeperServer {
    /// A pass that is tied to the client's first key, which must be the one it logged in with.
    func pass(for app: App, client: Client) -> String {
        Pass(app: app.id.rawValue, client: client.id, expiry: time(nil) + Pass.lifetimeInSeconds)
            .signed(for: client.keys[0], account: app.accountName, with: provider.secret)
    }

    /// Checks a pass against the current configuration.
    ///
    /// One that cannot be verified gets 42001 like an expired one, because some programs fetch another on no other code.
    func holder(ofPass text: String, _ context: ServerContext) throws(Failure) -> Caller {
        guard let pass = Pass(unverified: text), let client = context.access.client(id: pass.client), client.can(.call),
            let key = client.keys.first(where: { isGenuine(text, claiming: pass, for: $0, context) })
        else { throw Failure(.unauthorized, .badPass, errcode: 42_001) }
        guard time(nil) < min(pass.expiry, key.expiry ?? .max) else {
            throw Failure(.unauthorized, .expiredPass, client: client.id, errcode: 42_001)
        }
        try context.checkAddress(of: client)
        return Caller(client: client, passApp: try context.access.app(pass.app, calledBy: client))
    }

    private func isGenuine(_ text: String, claiming pass: Pass, for key: Client.Key, _ context: ServerContext) -> Bool {
        let account = context.access.app(pass.app)?.accountName ?? ""
        var secrets = [provider.secret]
        if let formerSecret, pass.expiry <= formerSecret.lastExpiry { secrets.append(formerSecret.secret) }
        return secrets.contains { Crypto.isEqual(pass.signed(for: key, account: account, with: $0).utf8, text.utf8) }
    }
}

extension App {
    /// Signed into a pass, so that it ends when the app's name comes to mean another corporation or server.
    ///
    /// Unlike a token, a pass outlives a new secret: programs keep theirs for hours, and a reset should not stop them.
    fileprivate var accountName: String { [corporation, baseURL].compactMap(\.self).joined(separator: " ") }
}

/// The secret that a node had before it joined a cluster, for the passes that it issued until then.
struct FormerSecret {
    let secret: ClusterSecret
    /// No pass from before this process started expires later; in Unix seconds.
    let lastExpiry = time(nil) + Pass.lifetimeInSeconds

    init(_ secret: Secret) { self.secret = ClusterSecret(secret, cluster: "") }
}
