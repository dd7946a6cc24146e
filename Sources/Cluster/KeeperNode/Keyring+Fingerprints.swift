import Basics
package import KeeperCore
import Storage

extension Keyring {
    private static let fingerprintBytes = 8

    /// Returns an identifier for the token that is safe to display.
    package func fingerprint(of token: Token) -> Fingerprint {
        fingerprint(ofText: token.secret)
    }

    /// Hashes part of the configuration so that other nodes can compare it.
    ///
    /// The order of `values` does not matter.
    func inventoryHash(of values: [String]) -> Fingerprint {
        fingerprint(ofText: values.sorted().joined(separator: "\n"))
    }

    private func fingerprint(ofText text: String) -> Fingerprint {
        Fingerprint(hmac(text.utf8).prefix(Self.fingerprintBytes).hex)
    }
}
