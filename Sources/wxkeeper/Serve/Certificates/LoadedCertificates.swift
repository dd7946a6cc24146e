import Certificates
import KeeperConfiguration
import KeeperCore
import Localization
import RedisClient

/// The certificates and keys loaded for one role, along with their paths.
///
/// Equality ignores file metadata such as timestamps and inodes.
enum LoadedCertificates: Equatable {
    case server(TLSIdentity)
    case publicServer(TLSIdentity)
    /// If `authoritiesFile` is nil, the system CAs are trusted.
    case redis(TLSClientSettings, authoritiesFile: String?)

    var role: CertificateRole {
        switch self {
        case .server: .server
        case .publicServer: .publicServer
        case .redis: .redis
        }
    }

    /// The certificate we present, or nil if no Redis client certificate is configured.
    var identity: TLSIdentity? {
        switch self {
        case .server(let identity), .publicServer(let identity): identity
        case .redis(let settings, _): settings.identity
        }
    }

    func isValid(forHost host: String) -> Bool {
        identity?.chain.first?.isValid(forHost: host) == true
    }

    /// Why peers would reject our certificate at `time`, in Unix seconds, or nil if its dates are fine.
    func dateFailure(at time: Int) -> CertificateFailure? {
        guard let identity else { return nil }
        if time >= identity.expiry { return .expired }
        return time < identity.validFrom ? .notYetValid : nil
    }

    /// Rereads the files using blocking I/O.
    ///
    /// Symlinks are resolved on every read, because both Kubernetes (`..data`) and certbot (`live/`) renew certificates
    /// by swapping them.
    func reread() throws(CertificateFailure) -> LoadedCertificates {
        switch self {
        case .server(let identity):
            return .server(try Self.readIdentity(from: identity.files))

        case .publicServer(let identity):
            return .publicServer(try Self.readIdentity(from: identity.files))

        case .redis(var settings, let authoritiesFile):
            if let files = settings.identity?.files {
                settings.identity = try Self.readIdentity(from: files)
            }
            if let authoritiesFile {
                settings.authorities = try Self.readCertificates(.ca, at: authoritiesFile)
            }
            return .redis(settings, authoritiesFile: authoritiesFile)
        }
    }

    private static func readIdentity(from files: TLSIdentity.Files) throws(CertificateFailure) -> TLSIdentity {
        let chain = try readCertificates(.certificate, at: files.certificate)
        guard let key = PrivateKey(pem: try readText(.key, at: files.key)) else { throw .malformed(.key) }

        do {
            return try TLSIdentity(chain: chain, key: key, files: files)
        } catch {
            switch error {
            case .keyMismatch: throw .keyMismatch
            case .weakCertificate, .unsupportedCertificate: throw .unsupported
            }
        }
    }

    private static func readCertificates(
        _ file: CertificateFailure.File,
        at path: String
    ) throws(CertificateFailure) -> [X509Certificate] {
        let certificates = X509Certificate.all(inPEM: try readText(file, at: path))
        guard !certificates.isEmpty else { throw .malformed(file) }
        return certificates
    }

    private static func readText(_ file: CertificateFailure.File, at path: String) throws(CertificateFailure) -> String
    {
        do {
            return try SmallFile(path: path, limit: CertificateLimits.maxFileBytes).pemText
        } catch {
            throw .unreadable(file, reason: Excerpt(error.text(in: .english)))
        }
    }
}

extension Configuration {
    /// The certificates for each role that uses TLS.
    var certificatesByRole: [CertificateRole: LoadedCertificates] {
        var certificates: [CertificateRole: LoadedCertificates] = [:]
        if let identity = node.tls {
            certificates[.server] = .server(identity)
        }
        if let identity = node.publicTLS {
            certificates[.publicServer] = .publicServer(identity)
        }
        if let cluster, let settings = cluster.redis.tls {
            certificates[.redis] = .redis(settings, authoritiesFile: cluster.redisCA)
        }
        return certificates
    }
}
