/// What applies to certificate files, both when the configuration is read and when a running node reads them again.
package enum CertificateLimits {
    package static let maxFileBytes = 1 << 20
    /// How long before a certificate expires the warnings and alarms begin.
    package static let expiryWarning = Duration.seconds(14 * 86_400)
}
