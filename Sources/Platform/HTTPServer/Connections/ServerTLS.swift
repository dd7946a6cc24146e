import Certificates
import NIOSSL
import Synchronization

/// The certificate that new connections get.
final class ServerTLS: Sendable {
    private struct Current {
        let identity: TLSIdentity
        let context: NIOSSLContext
    }

    private let current: Mutex<Current>

    init(_ identity: TLSIdentity) throws {
        current = Mutex(Current(identity: identity, context: try identity.makeServerContext()))
    }

    var identity: TLSIdentity { current.withLock { $0.identity } }
    var context: NIOSSLContext { current.withLock { $0.context } }

    /// Keeps the context if nothing has changed, because callers cannot resume their sessions with a new one.
    func renew(_ next: TLSIdentity) throws {
        guard next != identity else { return }
        let context = try next.makeServerContext()
        current.withLock { $0 = Current(identity: next, context: context) }
    }
}
