/// The limits for certificate files, both at startup and when a running node reloads them.
package enum CertificateLimits {
    package static let maxFileBytes = 1 << 20
    /// How far in advance to warn that a certificate is expiring.
    package static let expiryWarning = Duration.seconds(14 * 86_400)
}
