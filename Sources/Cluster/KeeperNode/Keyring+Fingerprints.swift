import Basics
package import KeeperCore
import Storage

extension Keyring {
    private static let fingerprintBytes = 8

    /// What may be shown of a token.
    package func fingerprint(of token: Token) -> Fingerprint {
        fingerprint(ofText: token.secret)
    }

    /// What other nodes may learn about a part of the configuration; the order of the facts does not matter.
    func inventoryHash(of facts: [String]) -> Fingerprint {
        fingerprint(ofText: facts.sorted().joined(separator: "\n"))
    }

    private func fingerprint(ofText text: String) -> Fingerprint {
        Fingerprint(hmac(text.utf8).prefix(Self.fingerprintBytes).hex)
    }
}
