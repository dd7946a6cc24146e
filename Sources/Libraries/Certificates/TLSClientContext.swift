import FoundationEssentials
import NIOCore
package import NIOSSL

/// Creates the TLS handlers for client connections.
package struct TLSClientContext: Sendable {
    private let context: NIOSSLContext

    /// Creates a context.
    ///
    /// Reuse it, because creating one may read all of the system's CA certificates.
    ///
    /// - Throws: `TLSFailure.other` if the system's CA certificates are needed and cannot be read.
    package init(_ settings: TLSClientSettings) throws {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.applyPolicy()

        // NIOSSL verifies the chain. We verify the hostname in `makeHandler`.
        configuration.certificateVerification = .noHostnameVerification

        if let authorities = settings.authorities {
            configuration.trustRoots = try .certificates(authorities.map { try $0.makeNIOSSLCertificate() })
        } else {
            let paths = Self.authorityPaths(in: ProcessInfo.processInfo.environment)
            configuration.trustRoots = paths.isEmpty ? .default : .certificates([])
            configuration.additionalTrustRoots = paths.map { .file($0) }
        }

        if let identity = settings.identity {
            configuration.certificateChain = try identity.makeCertificateSources()
            configuration.privateKey = try .privateKey(identity.key.makeNIOSSLKey())
        }

        do {
            context = try NIOSSLContext(configuration: configuration)
        } catch {
            // Everything else in the settings was checked when it was read.
            throw TLSFailure.other("cannot read the system's certificate authorities")
        }
    }

    /// Creates a handler for a connection to `host` (a hostname or an unbracketed IP address).
    ///
    /// The handler sends no data until the server has presented a trusted certificate for exactly that host. We do not
    /// use NIOSSL's hostname verification, for two reasons. First, for a name it also accepts a certificate for the
    /// address that the name resolved to, which an attacker who controls DNS can choose. Second, it rejects names with
    /// an underscore, which containers often have.
    package func makeHandler(host: String) throws -> NIOSSLClientHandler {
        let server = Server(host: host)

        // Only this underscored function runs a check in addition to BoringSSL's verification of the chain. NIOSSL's
        // stable callbacks replace that verification, so with them we would have to validate the chain ourselves.
        return try NIOSSLClientHandler._makeSSLClientHandler(
            context: context,
            serverHostname: server.nameIndication
        ) { certificate, channel in
            channel.eventLoop.makeCompletedFuture {
                try server.verify(X509Certificate(certificate))
            }
        }
    }

    /// Returns the CA files specified by `SSL_CERT_FILE` and `SSL_CERT_DIR`.
    ///
    /// NIOSSL knows where distributions keep their CA certificates, but ignores these OpenSSL variables. As in OpenSSL,
    /// files that do not exist are skipped.
    private static func authorityPaths(in environment: [String: String]) -> [String] {
        let file = environment["SSL_CERT_FILE", default: ""]
        let folders = environment["SSL_CERT_DIR", default: ""].split(separator: ":").map(String.init)
        return ([file] + folders.flatMap(hashedFiles)).filter { FileManager.default.fileExists(atPath: $0) }
    }

    /// The certificates that `openssl rehash` has linked in a directory, with names such as `82965258.0`.
    ///
    /// NIOSSL 2.37 fails if it is given the directory itself.
    private static func hashedFiles(in folder: String) -> [String] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        return names.filter { $0.wholeMatch(of: /[0-9a-f]{8}\.\d+/) != nil }.map { "\(folder)/\($0)" }
    }
}

/// The server that a client intends to connect to.
private enum Server {
    case address(String)
    case name(String)

    init(host: String) {
        let isAddress = (try? SocketAddress(ipAddress: host, port: 0)) != nil
        if isAddress {
            self = .address(host)
        } else if host.hasSuffix(".") {
            // Neither SNI nor certificates include the trailing dot of a fully qualified name.
            self = .name(String(host.dropLast()))
        } else {
            self = .name(host)
        }
    }

    /// The SNI hostname, or nil for an IP address.
    var nameIndication: String? {
        switch self {
        case .address: nil
        case .name(let name): name
        }
    }

    func verify(_ certificate: X509Certificate) throws(TLSFailure) {
        let isForThisServer =
            switch self {
            case .address(let address): certificate.isValid(forAddress: address)
            case .name(let name): certificate.isValid(forName: name)
            }
        guard isForThisServer else { throw .wrongHost }
        guard certificate.isStrong else { throw .other("the certificate has a weak key or signature") }
    }
}
