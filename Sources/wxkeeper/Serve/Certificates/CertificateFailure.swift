package import KeeperCore

/// What a node uses a set of certificate files for.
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

/// Why a node has kept its previous certificates instead of those that are in the files now.
package enum CertificateFailure: Error, Hashable, Sendable {
    /// One file of a role, by its key in the configuration.
    package enum File: String, Sendable {
        case certificate
        case key
        case ca
    }

    /// `reason` is the system's error text, such as "Permission denied".
    case unreadable(File, reason: Excerpt)
    /// The file is empty or damaged, or holds something else.
    case malformed(File)
    /// The key belongs to another certificate, as it does while only one of the two files has been renewed.
    case keyMismatch
    /// A key or a signature is weak, or of a type that is not supported.
    case unsupported
    /// Reading the files timed out.
    case timedOut
}
