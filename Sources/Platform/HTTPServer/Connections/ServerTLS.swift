import Certificates
import NIOSSL
import Synchronization

/// The TLS certificate that is presented to new connections.
final class ServerTLS: Sendable {
    private struct Current {
        let identity: TLSIdentity
        let context: NIOSSLContext
    }

    private let current: Mutex<Current>

    init(_ identity: TLSIdentity) throws {
        current = Mutex(Current(identity: identity, context: try identity.makeServerContext()))
    }

    private var identity: TLSIdentity { current.withLock { $0.identity } }
    var context: NIOSSLContext { current.withLock { $0.context } }

    /// Switches to a new identity.
    ///
    /// Does nothing if the identity is unchanged, so callers can still resume their TLS sessions.
    func renew(_ next: TLSIdentity) throws {
        guard next != identity else { return }
        let context = try next.makeServerContext()
        current.withLock { $0 = Current(identity: next, context: context) }
    }
}
