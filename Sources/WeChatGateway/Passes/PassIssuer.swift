package import Basics
import FoundationEssentials
import HTTPTypes
package import KeeperConfiguration
package import KeeperCore
import KeeperHTTP
import KeeperMessages
package import KeeperStore

/// Signs and verifies passes; every node can verify those of every other, and nothing is stored.
///
/// The signature also covers the client key that fetched the pass, so removing a key ends its passes.
package struct PassIssuer: Sendable {
    /// What we announce as `expires_in`, like WeChat for its tokens.
    package static let announcedSeconds = 7200
    /// Five minutes more, for clocks that differ between nodes.
    static let lifetimeSeconds = announcedSeconds + 300
    /// Leaves out the cluster's name, so that passes stay valid when a single node becomes a cluster.
    static let purpose = "passes"

    private let keyring: Keyring
    private let formerKeyring: Keyring?
    /// No pass from before this process started expires later; in Unix seconds.
    ///
    /// We do not know when the node joined its cluster, so each restart accepts the former key for another lifetime.
    private let lastFormerExpiry = Self.now + lifetimeSeconds

    /// - Parameter formerSecret: what this node signed with before it joined a cluster.
    package init(keyring: Keyring, formerSecret: Secret?) {
        self.keyring = keyring.derived(for: Self.purpose)
        formerKeyring = formerSecret.map { Keyring($0).derived(for: Self.purpose) }
    }

    private static var now: Int { Date.now.unixSeconds }

    package func issue(for app: App, to holder: Directory.KeyHolder) -> String {
        let pass = Pass(app: app.id.rawValue, client: holder.client.id, expiry: Self.now + Self.lifetimeSeconds)
        return Self.sign(pass, clientKey: holder.key, app: app, with: keyring)
    }

    /// The claims of a pass that holds under the current configuration, and the key that fetched it.
    /// - Throws: 42001 also if it cannot be verified, because some programs fetch another on no other code.
    func verify(_ text: String, from requester: Requester) throws(Failure) -> (Pass, Directory.KeyHolder) {
        let directory = requester.directory
        guard let pass = Pass(unverified: text), let client = directory.client(id: pass.client), client.can(.call)
        else {
            throw Failure(.unauthorized, .badPass, errcode: 42_001)
        }
        let app = directory.app(id: pass.app)
        guard let key = client.keys.first(where: { isGenuine(text, claiming: pass, clientKey: $0, app: app) }) else {
            throw Failure(.unauthorized, .badPass, errcode: 42_001)
        }
        // Whoever has a pass of an ended key is a stranger, and cannot raise alarms in the client's name.
        guard !requester.refusesAsEnded(key) else { throw Failure(.unauthorized, .expiredPass, errcode: 42_001) }
        guard Self.now < pass.expiry else {
            throw Failure(.unauthorized, .expiredPass, client: client.id, errcode: 42_001)
        }
        return (pass, Directory.KeyHolder(client: client, key: key))
    }

    /// The pass as text; `app` is nil if the configuration no longer has it.
    ///
    /// The app's corporation and server are signed too, so that the pass ends when its name comes to mean another
    /// account. Its secret is not: programs keep their passes for hours, and a reset should not stop them.
    static func sign(_ pass: Pass, clientKey: Client.Key, app: App?, with keyring: Keyring) -> String {
        let account = [app?.corporation, app?.baseURL].compactMap(\.self).joined(separator: " ")
        let signed = clientKey.digest + Crypto.sha256(account.utf8) + pass.claims
        let signature = keyring.hmac(signed).prefix(Pass.signatureBytes)
        return pass.text(withSignature: Array(signature))
    }

    private func isGenuine(_ text: String, claiming pass: Pass, clientKey: Client.Key, app: App?) -> Bool {
        var keyrings = [keyring]
        if let formerKeyring, pass.expiry <= lastFormerExpiry {
            keyrings.append(formerKeyring)
        }
        return keyrings.contains { keyring in
            Crypto.isEqual(Self.sign(pass, clientKey: clientKey, app: app, with: keyring).utf8, text.utf8)
        }
    }
}
