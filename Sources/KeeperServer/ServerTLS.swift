import Certificates
import NIOSSL

/// The certificate that new connections get, with the context that was made from it.
struct ServerTLS: Sendable {
    let identity: TLSIdentity
    let context: NIOSSLContext

    init(_ identity: TLSIdentity) throws {
        self.identity = identity
        context = try identity.makeServerContext()
    }
}
