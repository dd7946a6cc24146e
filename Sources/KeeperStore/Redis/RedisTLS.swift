import KeeperCore
package import KeeperTLS
import Synchronization

/// The authorities that we trust for Redis, and our own certificate if it asks for one.
///
/// A reference, so that a reload reaches every endpoint.
package final class RedisTLS: Sendable, Hashable {
    private let current: Mutex<TLSContext>
    var context: TLSContext { current.withLock { $0 } }

    /// Wraps a context for clients.
    package init(_ context: TLSContext) { current = Mutex(context) }

    /// Uses the certificates of `other` from the next connection on.
    package func replace(by other: RedisTLS) {
        let next = other.context
        current.withLock { $0 = next }
    }

    /// Whether both have the same certificates.
    package static func == (left: RedisTLS, right: RedisTLS) -> Bool { left.context == right.context }
    /// Hashes nothing, because the certificates may be replaced.
    package func hash(into hasher: inout Hasher) {}
}

extension TLSError {
    /// Parts of OpenSSL's words, and what they mean here.
    private static let meanings = [
        ("redis-tls-version", ["version", "unsupported protocol"]),
        ("redis-tls-client", ["alert certificate", "bad certificate", "alert unknown ca", "alert handshake failure"]),
        ("redis-tls-name", ["mismatch"]),
        ("redis-tls-date", ["has expired", "not yet valid"]),
        ("redis-tls-authority", ["issuer", "self-signed", "signature failure"]),
    ]

    var redisTrouble: Trouble {
        let code = Self.meanings.first { $0.1.contains { description.contains($0) } }?.0
        return Trouble(code ?? "redis-tls", ["detail": .text(description)])
    }
}
