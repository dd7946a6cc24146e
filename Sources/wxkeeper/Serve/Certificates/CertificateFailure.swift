package import KeeperCore

/// The purpose of a set of certificate files.
///
/// The raw value is the configuration section that names the files.
package enum CertificateRole: String, Sendable, CaseIterable {
    /// The certificate that the node presents to its callers.
    case server = "node.tls"
    /// The certificate that the node presents for WeChat's callbacks on `node.public`.
    case publicServer = "node.public-tls"
    /// The client certificate for Redis, and the CAs that the node trusts for it.
    case redis = "cluster.redis-tls"
}

/// The reason new certificate files could not be loaded.
package enum CertificateFailure: Error, Hashable, Sendable {
    /// Identifies a file by its configuration key.
    package enum File: String, Sendable {
        case certificate
        case key
        case ca
    }

    /// `reason` is the system's error text, such as "Permission denied".
    case unreadable(File, reason: Excerpt)
    /// The file is empty, corrupt or in the wrong format.
    case malformed(File)
    /// The key does not match the certificate, for example because only one of them has been renewed.
    case keyMismatch
    /// A key or a signature is weak, or of a type that is not supported.
    case unsupported
    /// The certificate in use is valid for the host in `node.advertise`, but the new one is not.
    case lacksHost(String)
    /// The chain in use is valid now, but the new one has expired.
    case expired
    /// The chain in use is valid now, but the new one is not valid yet.
    case notYetValid
    /// Reading the files timed out.
    case timedOut
}
