package import Basics
import FoundationEssentials
import HTTPServer
import HTTPTypes
package import KeeperConfiguration
import KeeperCore
package import Storage
import Synchronization

/// Signs and verifies passes.
///
/// Passes are not stored, and any node can verify a pass from any other. The signature also covers the client key that
/// fetched the pass, so revoking a key invalidates its passes.
package final class PassIssuer: Sendable {
    /// The `expires_in` value that we report, chosen to match WeChat's tokens.
    package static let advertisedLifetimeSeconds = 7200
    /// The real lifetime, which allows five more minutes for clock skew between nodes.
    package static let lifetimeSeconds = advertisedLifetimeSeconds + 300
    /// The key derivation label.
    ///
    /// It omits the cluster name, so that passes stay valid when a single node becomes a cluster.
    static let purpose = "passes"
    private static let maxVerifiedPasses = 4096

    /// A pass, and everything else that its signature covers.
    private struct Signed: Hashable {
        let text: String
        let keyDigest: [UInt8]
        let account: String
    }

    private let keyring: Keyring
    private let formerKeyring: Keyring?
    /// The latest possible expiry of a pass issued before this process started, in Unix seconds.
    ///
    /// We do not know when the node joined its cluster, so each restart accepts the former key for one more lifetime.
    private let formerKeyCutoff = PassIssuer.now + lifetimeSeconds
    private let latestIssuedExpiry = Mutex<Int?>(nil)
    /// A program sends the same pass for hours, so its signature is checked only once.
    private let verifiedPasses = Mutex<Set<Signed>>([])

    /// Creates an issuer.
    ///
    /// - Parameter formerSecret: The secret that this node used before it joined a cluster.
    package init(keyring: Keyring, formerSecret: Secret?) {
        self.keyring = keyring.derived(for: Self.purpose)
        formerKeyring = formerSecret.map { Keyring($0).derived(for: Self.purpose) }
    }

    private static var now: Int { Date.now.unixSeconds }

    /// When the last pass that this process has issued expires, in Unix seconds, or nil if it has issued none.
    package var latestExpiry: Int? { latestIssuedExpiry.withLock { $0 } }

    package func issue(for app: App, to holder: Directory.KeyHolder) -> String {
        let pass = Pass(app: app.id.rawValue, client: holder.client.id, expiry: Self.now + Self.lifetimeSeconds)
        latestIssuedExpiry.withLock { $0 = pass.expiry }
        return Self.sign(pass, clientKey: holder.key, app: app, with: keyring)
    }

    /// Verifies a pass against the current configuration, and returns its claims and the key that fetched it.
    ///
    /// `pass` is the result of `Pass(unverified:)`.
    /// - Throws: Errcode 42001 (expired) even for an invalid pass, because some programs fetch a new token only when
    ///   they see that code.
    func verify(
        _ text: String,
        claiming pass: Pass?,
        from requester: Requester
    ) throws(APIError) -> (Pass, Directory.KeyHolder) {
        let directory = requester.directory
        guard let pass, let client = directory.client(id: pass.client), client.can(.call)
        else {
            try directory.requireComplete()
            throw APIError(.unauthorized, .badPass, errcode: 42_001)
        }
        let app = directory.app(id: pass.app)
        guard let key = client.keys.first(where: { isAuthentic(text, claiming: pass, clientKey: $0, app: app) }) else {
            throw APIError(.unauthorized, .badPass, errcode: 42_001)
        }
        // Treat a pass from an expired key as unauthenticated, so that it cannot fill the call log.
        guard !requester.rejectIfExpired(key) else { throw APIError(.unauthorized, .expiredPass, errcode: 42_001) }
        guard Self.now < pass.expiry else {
            throw APIError(.unauthorized, .expiredPass, client: client.id, errcode: 42_001)
        }
        return (pass, Directory.KeyHolder(client: client, key: key))
    }

    /// Returns the signed text of a pass.
    ///
    /// The signature covers the app's corporation and server, so the pass becomes invalid if the app is pointed at a
    /// different account. It does not cover the AppSecret, because programs cache passes for hours and resetting the
    /// secret should not break them.
    /// - Parameter app: Nil if the app is no longer in the configuration.
    static func sign(_ pass: Pass, clientKey: Client.Key, app: App?, with keyring: Keyring) -> String {
        let signed = clientKey.digest + Crypto.sha256(account(of: app).utf8) + pass.claims
        let signature = keyring.hmac(signed).prefix(Pass.signatureBytes)
        return pass.text(withSignature: Array(signature))
    }

    private static func account(of app: App?) -> String {
        [app?.corporation, app?.baseURL].compactMap(\.self).joined(separator: " ")
    }

    private func isAuthentic(_ text: String, claiming pass: Pass, clientKey: Client.Key, app: App?) -> Bool {
        let signed = Signed(text: text, keyDigest: clientKey.digest, account: Self.account(of: app))
        if verifiedPasses.withLock({ $0.contains(signed) }) { return true }
        guard hasValidSignature(text, claiming: pass, clientKey: clientKey, app: app) else { return false }

        verifiedPasses.withLock { passes in
            if passes.count >= Self.maxVerifiedPasses {
                passes.removeAll()
            }
            passes.insert(signed)
        }
        return true
    }

    private func hasValidSignature(_ text: String, claiming pass: Pass, clientKey: Client.Key, app: App?) -> Bool {
        var keyrings = keyring.perSecret
        if let formerKeyring, pass.expiry <= formerKeyCutoff {
            keyrings.append(formerKeyring)
        }
        return keyrings.contains { keyring in
            Crypto.isEqual(Self.sign(pass, clientKey: clientKey, app: app, with: keyring).utf8, text.utf8)
        }
    }
}
