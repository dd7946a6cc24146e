package import Basics
package import KeeperCore
import KeeperStore

/// The keys that the nodes of a cluster derive from their shared secret.
///
/// All but `passKey` also depend on the cluster's name, so they are worthless in another cluster with the same secret.
package struct ClusterSecret: Sendable, CustomReflectable {
    private static let fingerprintBytes = 8

    /// Signs passes.
    ///
    /// It ignores the cluster's name, so that passes stay valid when a single node becomes a cluster.
    package let passKey: [UInt8]
    /// Signs the cookies of the page.
    package let sessionKey: [UInt8]
    /// Protects the messages between nodes.
    let seal: Seal
    private let fingerprintKey: [UInt8]
    private let inventoryKey: [UInt8]

    package init(_ secret: Secret, cluster: String) {
        // Nodes of different versions must agree on these purposes.
        let rootKey = Crypto.deriveKey(from: secret.reveal().utf8, purpose: "wxkeeper cluster \(cluster)")
        fingerprintKey = Crypto.deriveKey(from: rootKey, purpose: "fingerprint")
        inventoryKey = Crypto.deriveKey(from: rootKey, purpose: "inventory")
        sessionKey = Crypto.deriveKey(from: rootKey, purpose: "session")
        passKey = Crypto.deriveKey(from: secret.reveal().utf8, purpose: "wxkeeper pass")
        seal = Seal(secret: secret, cluster: cluster)
    }

    /// Keeps the keys out of `print` and `dump`.
    package var customMirror: Mirror { Mirror(self, children: []) }

    /// What may be shown of a token.
    package func fingerprint(of token: Token) -> Fingerprint {
        Self.fingerprint(of: token.secret, key: fingerprintKey)
    }

    /// What other nodes may learn about a part of the configuration; the order of the facts does not matter.
    func inventoryHash(of facts: [String]) -> Fingerprint {
        Self.fingerprint(of: facts.sorted().joined(separator: "\n"), key: inventoryKey)
    }

    private static func fingerprint(of text: String, key: [UInt8]) -> Fingerprint {
        Fingerprint(Crypto.hmac(text.utf8, key: key).prefix(fingerprintBytes).hex)
    }
}
