import Glibc
import KeeperCore
import NIOCore
import NIOSSL
import Synchronization

/// The authorities that we trust for Redis, and our own certificate if it asks for one.
///
/// Requires TLS 1.2 or later, and a certificate for the name or address that we dial. Copies share `replace(by:)`.
public struct RedisTLS: Sendable {
    /// Which PEM text is unusable.
    public enum Mistake: Error, Equatable, Sendable {
        /// The authorities contain no readable certificate.
        case authorities
        /// Our own chain contains no readable certificate.
        case certificate
        /// The private key is missing or encrypted.
        case key
        /// The key belongs to another certificate.
        case keyOfAnother
    }

    private final class Material: Sendable {
        let current: Mutex<(texts: [String?], context: NIOSSLContext)>

        init(_ texts: [String?], _ context: NIOSSLContext) { current = Mutex((texts, context)) }
    }

    private let material: Material
    /// The PEM texts that it was made from.
    private var texts: [String?] { material.current.withLock(\.texts) }
    private var context: NIOSSLContext { material.current.withLock(\.context) }

    /// Reads PEM texts.
    ///
    /// Without `authorities`, those of the system are trusted.
    public init(authorities: String? = nil, showing own: (certificates: String, key: String)? = nil) throws(Mistake) {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        // Do not wait long for a silent server to confirm the shutdown.
        configuration.shutdownTimeout = .milliseconds(100)
        if let authorities {
            guard let known = Self.certificates(in: authorities) else { throw .authorities }
            configuration.trustRoots = .certificates(known)
        }
        if let own {
            guard let shown = Self.certificates(in: own.certificates) else { throw .certificate }
            guard let key = try? NIOSSLPrivateKey(bytes: Array(own.key.utf8), format: .pem) else { throw .key }
            configuration.certificateChain = shown.map { .certificate($0) }
            configuration.privateKey = .privateKey(key)
        }
        do {
            let context = try NIOSSLContext(configuration: configuration)
            material = Material([authorities, own?.certificates, own?.key], context)
        } catch { throw .keyOfAnother }
    }

    /// Uses the certificates of `other` from the next connection on.
    public func replace(by other: RedisTLS) {
        let next = other.material.current.withLock { $0 }
        material.current.withLock { $0 = next }
    }

    private static func certificates(in text: String) -> [NIOSSLCertificate]? {
        let found = try? NIOSSLCertificate.fromPEMBytes(Array(text.utf8))
        return found?.isEmpty == false ? found : nil
    }

    /// The first handler in the pipeline of a connection.
    func handler(for endpoint: RedisEndpoint) throws -> NIOSSLClientHandler {
        let host = endpoint.host
        guard endpoint.hasHostName else {
            // SNI cannot carry an IP address; NIOSSL checks the certificate against the one it reached.
            return try NIOSSLClientHandler(context: context, serverHostname: nil)
        }
        // NIOSSL also accepts a certificate for the IP address, which whoever controls DNS could choose.
        return try NIOSSLClientHandler._makeSSLClientHandler(context: context, serverHostname: host) { shown, channel in
            Self.names(shown, host)
                ? channel.eventLoop.makeSucceededVoidFuture()
                : channel.eventLoop.makeFailedFuture(NIOSSLExtraError.failedToValidateHostname)
        }
    }

    /// Whether a verified certificate names this host, in full or by wildcard.
    private static func names(_ certificate: NIOSSLCertificate, _ host: String) -> Bool {
        let names = certificate._subjectAlternativeNames()
        // NIOSSL matched the common name, which cannot be an address.
        guard !names.isEmpty else { return true }
        let host = (host.last == "." ? host.dropLast() : host[...]).lowercased()
        let domain = host.firstIndex(of: ".").map { host[$0...] }
        return names.contains { name in
            guard name.nameType == .dnsName, let text = String(validating: name.contents, as: UTF8.self)?.lowercased()
            else { return false }
            return text == host || text.first == "*" && text.dropFirst() == domain
        }
    }
}

extension RedisTLS: Hashable {
    /// Whether both were made from the same texts.
    public static func == (left: RedisTLS, right: RedisTLS) -> Bool { left.texts == right.texts }
    /// Hashes nothing, because the texts may be replaced.
    public func hash(into hasher: inout Hasher) {}
}

extension RedisTLS: CustomStringConvertible, CustomReflectable {
    /// Never the key.
    public var description: String { "<redacted>" }
    /// Empty, so that `dump` shows nothing either.
    public var customMirror: Mirror { Mirror(self, children: [:]) }
}

// MARK: - Errors

extension RedisTLS {
    /// BoringSSL's error names and what they mean here.
    private static let meanings = [
        ("WRONG_VERSION_NUMBER", "redis-tls-version"), ("UNSUPPORTED_PROTOCOL", "redis-tls-version"),
        ("PROTOCOL_VERSION", "redis-tls-version"), ("uncleanShutdown", "connection-closed"),
        ("CERTIFICATE_REQUIRED", "redis-tls-client"), ("HANDSHAKE_FAILURE", "redis-tls-client"),
        ("UNKNOWN_CA", "redis-tls-client"), ("BAD_CERTIFICATE", "redis-tls-client"),
        ("CERTIFICATE_EXPIRED", "redis-tls-client"),
    ]

    /// Why a connection failed, given the server's certificate if it sent one.
    static func reason(_ error: any Error, _ certificate: NIOSSLCertificate?) -> Trouble {
        if (error as? NIOSSLExtraError) == .failedToValidateHostname { return Trouble("redis-tls-name") }
        let names = "\(error)"
        guard names.contains("CERTIFICATE_VERIFY_FAILED") else {
            return meanings.first { names.contains($0.0) }.map { Trouble($0.1) } ?? Trouble(unexpected: error)
        }
        // BoringSSL does not say why it rejected a certificate, so check the dates here.
        let now = time(nil)
        let isOutOfDate = certificate.map { now < $0.notValidBefore || $0.notValidAfter < now } ?? false
        return isOutOfDate ? Trouble("redis-tls-date") : Trouble("redis-tls-authority")
    }
}
