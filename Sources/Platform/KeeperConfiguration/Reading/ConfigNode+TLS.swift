import Basics
import Certificates
import FoundationEssentials

extension ConfigNode {
    /// A PEM file with at least one certificate.
    struct CertificateFile {
        let path: String
        let certificates: [X509Certificate]
    }

    /// Reads a server's `certificate` and `key` in this section.
    ///
    /// A certificate issued by one of `privateAuthorities` does not need a chain.
    func serverTLS(privateAuthorities: [X509Certificate]) -> TLSIdentity? {
        // An empty `tls:` is an error. It does not mean plain HTTP.
        guard isPresent, let identity = identity() else { return nil }

        let expiry = Date(unixSeconds: identity.expiry)
        if expiry.timeIntervalSinceNow < CertificateLimits.expiryWarning.inSeconds {
            let day = expiry.rfc3339(utcOffset: 0).prefix { $0 != "T" }
            key("certificate").warn(.certificateExpires(lastDay: String(day)))
        }

        if !identity.hasIssuer(additionalAuthorities: privateAuthorities) {
            key("certificate").warn(.certificateWithoutChain)
        }
        return identity
    }

    /// Reads a client's `ca`, `certificate` and `key` in this section, all of which are optional.
    func clientTLS() -> TLSClientSettings {
        var settings = TLSClientSettings()
        if key("certificate").hasValue || key("key").hasValue {
            settings.identity = identity()
        }
        settings.authorities = key("ca").certificateFile()?.certificates
        return settings
    }

    /// Reads the certificates in the file that this value names.
    func certificateFile() -> CertificateFile? {
        guard let file = file(maxBytes: CertificateLimits.maxFileBytes, isSecret: false) else { return nil }

        let text = file.pemText
        let certificates = X509Certificate.all(inPEM: text)
        if !certificates.isEmpty { return CertificateFile(path: file.path, certificates: certificates) }

        if text.contains("-BEGIN CERTIFICATE-") {
            reject(found: .malformedCertificate, allowed: .pemLines)
        } else {
            reject(found: .fileWithoutCertificate, allowed: .pemCertificates)
        }
        return nil
    }

    private func identity() -> TLSIdentity? {
        // Read both files before checking either, so that one pass reports the errors in both.
        let chainFile = key("certificate").required.certificateFile()
        let keyValue = key("key").required
        guard let keyFile = keyValue.file(maxBytes: CertificateLimits.maxFileBytes, isSecret: true) else { return nil }
        guard let privateKey = PrivateKey(pem: keyFile.pemText) else {
            keyValue.reject(found: .fileWithoutPrivateKey, allowed: .pemPrivateKey)
            return nil
        }
        guard let chainFile else { return nil }

        do {
            let files = TLSIdentity.Files(certificate: chainFile.path, key: keyFile.path)
            return try TLSIdentity(chain: chainFile.certificates, key: privateKey, files: files)
        } catch {
            rejectIdentity(error)
            return nil
        }
    }

    private func rejectIdentity(_ error: TLSIdentity.ValidationError) {
        switch error {
        case .keyMismatch:
            key("key").reject(found: .mismatchedKey, allowed: .matchingKey)
        case .weakCertificate:
            key("certificate").reject(found: .weakCertificate, allowed: .strongCertificate)
        case .unsupportedCertificate:
            key("certificate").reject(found: .unsupportedCertificate, allowed: .strongCertificate)
        }
    }
}
