import Basics
import Certificates
import FoundationEssentials

/// A PEM file with at least one certificate.
struct CertificateFile {
    let path: String
    let certificates: [X509Certificate]
}

extension Value {
    private static let maxPEMBytes = 1 << 20
    private static let expiryWarningSeconds: TimeInterval = 14 * 86_400

    /// Reads a server's `certificate` and `key` in this section.
    ///
    /// A certificate that one of `privateAuthorities` has issued needs no chain.
    func serverTLS(privateAuthorities: [X509Certificate]) -> TLSIdentity? {
        guard yaml != nil, let identity = identity() else { return nil }

        let expiry = Date(timeIntervalSince1970: Double(identity.expiry))
        if expiry.timeIntervalSinceNow < Self.expiryWarningSeconds {
            let day = expiry.rfc3339(utcOffset: 0).prefix(10)
            self["certificate"].warn("the certificate's last day is \(day); renew it", "证书有效期到 \(day) 为止，请更换")
        }

        if !identity.hasIssuer(orAmong: privateAuthorities) {
            self["certificate"].warn(
                "the certificate comes without its chain, which most clients need; append the intermediate "
                    + "certificates (fullchain.pem)",
                "缺少证书链，多数客户端会校验失败；请把中间证书追加到文件末尾（即 fullchain.pem）"
            )
        }
        return identity
    }

    /// Reads a client's `ca`, `certificate` and `key` in this section, all of which are optional.
    func clientTLS() -> TLSClientSettings {
        var settings = TLSClientSettings()
        if self["certificate"].isGiven || self["key"].isGiven {
            settings.identity = identity()
        }
        settings.authorities = self["ca"].certificateFile()?.certificates
        return settings
    }

    /// Reads the certificates in the file that this value names.
    func certificateFile() -> CertificateFile? {
        guard let file = file(limit: Self.maxPEMBytes, isSecret: false) else { return nil }

        let certificates = X509Certificate.all(inPEM: file.text)
        guard !certificates.isEmpty else {
            reject(
                found: ("a file without a certificate", "文件里没有证书"),
                allowed: ("certificates in PEM", "PEM 格式的证书")
            )
            return nil
        }
        return CertificateFile(path: file.path, certificates: certificates)
    }

    private func identity() -> TLSIdentity? {
        // Both files are read before either is judged, so that one pass reports the mistakes of both.
        let chainFile = self["certificate"].required.certificateFile()
        guard let keyFile = self["key"].required.file(limit: Self.maxPEMBytes, isSecret: true) else { return nil }
        guard let key = PrivateKey(pem: keyFile.text) else {
            self["key"].reject(
                found: ("a file without a usable key", "文件里没有可用的私钥"),
                allowed: ("a key in PEM without a password", "不带密码的 PEM 私钥")
            )
            return nil
        }
        guard let chainFile else { return nil }

        do {
            let files = TLSIdentity.Files(certificate: chainFile.path, key: keyFile.path)
            return try TLSIdentity(chain: chainFile.certificates, key: key, files: files)
        } catch {
            reject(error)
            return nil
        }
    }

    private func reject(_ mistake: TLSIdentity.Mistake) {
        let usableCertificates = (
            "SHA-256 or better, and ECDSA or at least 2048 bits of RSA", "SHA-256 及以上签名，ECDSA 或 2048 位以上的 RSA"
        )
        switch mistake {
        case .keyOfAnotherCertificate:
            self["key"].reject(
                found: ("the key of another certificate", "私钥与证书不匹配"),
                allowed: ("the key of the first certificate", "第一张证书的私钥")
            )
        case .weakCertificate:
            self["certificate"].reject(
                found: ("a certificate with a weak key or signature", "证书的密钥或签名强度不足"),
                allowed: usableCertificates
            )
        case .unsupportedCertificate:
            self["certificate"].reject(
                found: ("a certificate with an unsupported type of key", "不支持这张证书的密钥类型"),
                allowed: usableCertificates
            )
        }
    }
}
