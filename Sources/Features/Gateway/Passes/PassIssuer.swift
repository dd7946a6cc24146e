import Basics
import FoundationEssentials
import HTTPServer
import HTTPTypes
package import KeeperConfiguration
import KeeperCore

/// Signs and verifies passes; every node can verify those of every other, and nothing is stored.
///
/// The signature also covers the client key that fetched the pass, so removing a key ends its passes.
package struct PassIssuer: Sendable {
    /// What we announce as `expires_in`, like WeChat for its tokens.
    package static let announcedSeconds = 7200
    /// Five minutes more, for clocks that differ between nodes.
    static let lifetimeSeconds = announcedSeconds + 300

    private let signingKey: [UInt8]
    private let formerSigningKey: [UInt8]?
    /// No pass from before this process started expires later; in Unix seconds.
    ///
    /// We do not know when the node joined its cluster, so each restart accepts the former key for another lifetime.
    private let lastFormerExpiry = Self.now + lifetimeSeconds

    /// - Parameter formerSigningKey: what this node signed with before it joined a cluster.
    package init(signingKey: [UInt8], formerSigningKey: [UInt8]?) {
        self.signingKey = signingKey
        self.formerSigningKey = formerSigningKey
    }

    private static var now: Int { Int(Date.now.timeIntervalSince1970) }

    package func issue(for app: App, to holder: Directory.KeyHolder) -> String {
        let pass = Pass(app: app.id.rawValue, client: holder.client.id, expiry: Self.now + Self.lifetimeSeconds)
        return Self.sign(pass, clientKey: holder.key, app: app, with: signingKey)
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
    static func sign(_ pass: Pass, clientKey: Client.Key, app: App?, with signingKey: [UInt8]) -> String {
        let account = [app?.corporation, app?.baseURL].compactMap(\.self).joined(separator: " ")
        let signed = clientKey.digest + Crypto.sha256(account.utf8) + pass.claims
        let signature = Crypto.hmac(signed, key: signingKey).prefix(Pass.signatureBytes)
        return pass.text(withSignature: Array(signature))
    }

    private func isGenuine(_ text: String, claiming pass: Pass, clientKey: Client.Key, app: App?) -> Bool {
        var signingKeys = [signingKey]
        if let formerSigningKey, pass.expiry <= lastFormerExpiry {
            signingKeys.append(formerSigningKey)
        }
        return signingKeys.contains { signingKey in
            Crypto.isEqual(Self.sign(pass, clientKey: clientKey, app: app, with: signingKey).utf8, text.utf8)
        }
    }
}
