import Basics
import NIOSSL

/// A private key that is redacted in `print` and `dump` output.
package struct PrivateKey: Hashable, Sendable {
    private let pem: Secret

    /// Parses the first key in PEM text, or returns nil if there is none or it needs a password.
    package init?(pem text: String) {
        pem = Secret(text)
        guard (try? makeNIOSSLKey()) != nil else { return nil }
    }

    func makeNIOSSLKey() throws -> NIOSSLPrivateKey {
        try NIOSSLPrivateKey(bytes: Array(pem.reveal().utf8), format: .pem)
    }
}
