import Certificates
import KeeperConfiguration
import KeeperCore
import RedisClient

/// What was read from the certificate files of one role, together with their paths.
///
/// Two values are equal if the files had the same certificates and keys, whatever their dates and inodes were.
enum LoadedCertificates: Equatable {
    case server(TLSIdentity)
    case publicServer(TLSIdentity)
    /// Without a file, the system's CAs are trusted.
    case redis(TLSClientSettings, authoritiesFile: String?)

    var role: CertificateRole {
        switch self {
        case .server: .server
        case .publicServer: .publicServer
        case .redis: .redis
        }
    }

    /// The certificate that we present, which is optional for Redis.
    var identity: TLSIdentity? {
        switch self {
        case .server(let identity), .publicServer(let identity): identity
        case .redis(let settings, _): settings.identity
        }
    }

    /// Reads the same paths again, blocking on the disk.
    ///
    /// Symbolic links are resolved on every read. That is how Kubernetes, which swaps `..data`, and certbot, which
    /// swaps the links in `live/`, deliver a renewal.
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
            return try SmallFile(path: path, limit: CertificateLimits.maxFileBytes).text
        } catch {
            throw .unreadable(file, reason: Excerpt("\(error)"))
        }
    }
}

extension Configuration {
    /// Has an entry for each role in which the node uses TLS.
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
