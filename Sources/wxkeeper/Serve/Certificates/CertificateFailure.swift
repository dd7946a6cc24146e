package import KeeperCore

/// What a node uses a set of certificate files for; the raw value is the section of the configuration that names them.
package enum CertificateRole: String, Sendable, CaseIterable {
    /// What the node shows to its callers.
    case server = "node.tls"
    /// What the node shows to WeChat's callbacks at `node.public`.
    case publicServer = "node.public-tls"
    /// What the node shows to Redis, and the authorities that it trusts there.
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

    /// The reason is in the system's words, such as "Permission denied".
    case unreadable(File, reason: Excerpt)
    /// The file is empty or damaged, or holds something else.
    case malformed(File)
    /// The key belongs to another certificate, as it does while only one of the two files has been renewed.
    case keyMismatch
    /// A key or a signature is weak, or of a type that is not supported.
    case unsupported
    /// Reading the files did not end.
    case timedOut
}
