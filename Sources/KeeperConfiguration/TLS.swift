internal import FoundationEssentials
internal import KeeperSupport
package import NIOSSL

extension Configuration {
    /// A certificate with its chain, and the key that belongs to it.
    package struct TLS: Sendable, Equatable {
        /// Our own comes first.
        package let certificates: [NIOSSLCertificate]
        package let key: NIOSSLPrivateKey
        /// The Unix second at which our certificate expires.
        package var expiry: Int { certificates[0].notValidAfter }

        /// For a server that requires TLS 1.2 or later.
        package var serverConfiguration: TLSConfiguration {
            var configuration = TLSConfiguration.makeServerConfiguration(
                certificateChain: certificates.map { .certificate($0) }, privateKey: .privateKey(key))
            configuration.minimumTLSVersion = .tlsv12
            return configuration
        }

        /// A certificate that one of `privateAuthorities` has issued needs no chain.
        init?(_ section: Value, privateAuthorities: [NIOSSLCertificate]) {
            guard section.yaml != nil else { return nil }
            let certificate = section["certificate"]
            let (chain, key) = (certificate.required.certificates(), section["key"].required.privateKey())
            guard let chain, let key else { return nil }
            (certificates, self.key) = (chain.certificates, key.key)
            if (try? NIOSSLContext(configuration: serverConfiguration)) == nil { section["key"].rejectForeignKey() }

            let end = Date(timeIntervalSince1970: Double(expiry))
            if end.timeIntervalSinceNow < 14 * 86_400 {
                let day = end.rfc3339(utcOffset: 0).prefix(10)
                certificate.warn("the certificate's last day is \(day); renew it", "证书有效期到 \(day) 为止，请更换")
            }
            let issuer = certificates[0].names?.issuer
            if !(certificates + privateAuthorities).contains(where: { $0.names?.subject == issuer }) {
                certificate.warn(
                    "the certificate comes without its chain, which most clients need; append the intermediate "
                        + "certificates (fullchain.pem)",
                    "缺少证书链，多数客户端会校验失败；请把中间证书追加到文件末尾（即 fullchain.pem）")
            }
        }
    }
}

extension Value {
    /// The PEM file at this path, with at least one certificate.
    func certificates() -> (file: SmallFile, certificates: [NIOSSLCertificate])? {
        guard let file = file(limit: 1 << 20, isSecret: false) else { return nil }
        if !file.bytes.isEmpty, let all = try? NIOSSLCertificate.fromPEMBytes(file.bytes), !all.isEmpty {
            return (file, all)
        }
        reject(found: ("a file without a certificate", "文件里没有证书"), allowed: ("certificates in PEM", "PEM 格式的证书"))
        return nil
    }

    func privateKey() -> (file: SmallFile, key: NIOSSLPrivateKey)? {
        guard let file = file(limit: 1 << 20, isSecret: true) else { return nil }
        if !file.bytes.isEmpty, let key = try? NIOSSLPrivateKey(bytes: file.bytes, format: .pem) { return (file, key) }
        reject(
            found: ("a file without a usable key", "文件里没有可用的私钥"),
            allowed: ("a key in PEM without a password", "不带密码的 PEM 私钥"))
        return nil
    }

    func rejectForeignKey() {
        reject(
            found: ("the key of another certificate", "私钥与证书不匹配"),
            allowed: ("the key of the first certificate", "第一张证书的私钥"))
    }
}

extension NIOSSLCertificate {
    /// The encoded names, which NIOSSL does not expose (RFC 5280, section 4.1).
    fileprivate var names: (issuer: ArraySlice<UInt8>, subject: ArraySlice<UInt8>)? {
        guard let der = try? toDERBytes(), let certificate = Self.elements(of: der[...]).first,
            let signed = Self.elements(of: certificate).first
        else { return nil }
        // After an optional version come serial number, algorithm, issuer, validity and subject.
        let fields = Array(Self.elements(of: signed).dropFirst(signed.first == 0xA0 ? 1 : 0))
        return fields.count > 4 ? (fields[2], fields[4]) : nil
    }

    /// The contents of consecutive DER elements.
    private static func elements(of bytes: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        var (rest, elements) = (bytes, [ArraySlice<UInt8>]())
        while rest.popFirst() != nil, let first = rest.popFirst(), first <= 0x84 {
            let digits = rest.prefix(max(Int(first) - 0x80, 0))
            let length = digits.isEmpty ? Int(first) : digits.reduce(0) { $0 << 8 | Int($1) }
            elements.append(rest.dropFirst(digits.count).prefix(length))
            rest = rest.dropFirst(digits.count + length)
        }
        return elements
    }
}
