import Basics
import FoundationEssentials
import KeeperTLS

extension Value {
    /// The context for a server from `certificate` and `key` in this section.
    ///
    /// A certificate that one of `privateAuthorities` has issued needs no chain.
    func serverTLS(privateAuthorities: [TLSCertificate]) -> TLSContext? {
        guard yaml != nil, let identity = identity(), let own = identity.certificates.first else { return nil }
        let certificate = self["certificate"]
        let end = Date(timeIntervalSince1970: Double(own.expiry))
        if end.timeIntervalSinceNow < 14 * 86_400 {
            let day = end.rfc3339(utcOffset: 0).prefix(10)
            certificate.warn("the certificate's last day is \(day); renew it", "证书有效期到 \(day) 为止，请更换")
        }
        if !(identity.certificates + privateAuthorities).contains(where: own.isIssued) {
            certificate.warn(
                "the certificate comes without its chain, which most clients need; append the intermediate "
                    + "certificates (fullchain.pem)",
                "缺少证书链，多数客户端会校验失败；请把中间证书追加到文件末尾（即 fullchain.pem）"
            )
        }
        return context(trusting: [], showing: identity)
    }

    /// The context for a client from `ca`, `certificate` and `key` in this section, all optional.
    func clientTLS() -> TLSContext? {
        let own = self["certificate"].isGiven || self["key"].isGiven ? identity() : nil
        return context(trusting: self["ca"].certificates()?.all, showing: own)
    }

    /// The PEM file at this path, with at least one certificate.
    func certificates() -> (file: SmallFile, all: [TLSCertificate])? {
        guard let file = file(limit: 1 << 20, isSecret: false) else { return nil }
        let all = TLSCertificate.all(in: file.text)
        if !all.isEmpty { return (file, all) }
        reject(found: ("a file without a certificate", "文件里没有证书"), allowed: ("certificates in PEM", "PEM 格式的证书"))
        return nil
    }

    private func privateKey() -> TLSKey? {
        guard let file = file(limit: 1 << 20, isSecret: true) else { return nil }
        if let key = TLSKey.first(in: file.text) { return key }
        reject(
            found: ("a file without a usable key", "文件里没有可用的私钥"),
            allowed: ("a key in PEM without a password", "不带密码的 PEM 私钥")
        )
        return nil
    }

    private func identity() -> TLSIdentity? {
        let (chain, key) = (self["certificate"].required.certificates()?.all, self["key"].required.privateKey())
        guard let chain, let key else { return nil }
        if chain[0].matches(key) { return (chain, key) }
        self["key"].reject(
            found: ("the key of another certificate", "私钥与证书不匹配"),
            allowed: ("the key of the first certificate", "第一张证书的私钥")
        )
        return nil
    }

    private func context(trusting authorities: [TLSCertificate]?, showing identity: TLSIdentity?) -> TLSContext? {
        do { return try TLSContext(trusting: authorities, showing: identity) } catch {
            self["certificate"].reject(
                found: ("a certificate that OpenSSL refuses (\(error))", "OpenSSL 不接受这张证书（\(error)）"),
                allowed: (
                    "SHA-256 or better, and ECDSA or at least 2048 bits of RSA", "SHA-256 及以上签名，ECDSA 或 2048 位以上的 RSA"
                )
            )
            return nil
        }
    }
}
