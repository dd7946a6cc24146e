import Basics
import CCrypto
import NIOSSL

/// An X.509 certificate.
///
/// Parsing uses NIOSSL. Checks that NIOSSL doesn't offer use the system's libcrypto.
package struct X509Certificate: Hashable, Sendable {
    /// The minimum allowed by NIST SP 800-57, equivalent to 2048-bit RSA.
    private static let minSecurityBits: CInt = 112

    /// When the certificate becomes valid, in Unix seconds.
    let validFrom: Int
    /// When the certificate expires, in Unix seconds.
    package let expiry: Int

    private let der: [UInt8]

    /// Parses the certificates in PEM text in order, and skips other blocks such as keys.
    ///
    /// - Returns: An empty array if there is no certificate, or if one of them is malformed.
    package static func all(inPEM text: String) -> [X509Certificate] {
        do {
            return try NIOSSLCertificate.fromPEMBytes(Array(text.utf8)).map(X509Certificate.init)
        } catch {
            return []
        }
    }

    init(_ certificate: NIOSSLCertificate) throws {
        der = try certificate.toDERBytes()
        validFrom = certificate.notValidBefore
        expiry = certificate.notValidAfter
    }

    func makeNIOSSLCertificate() throws -> NIOSSLCertificate {
        try NIOSSLCertificate(bytes: der, format: .der)
    }

    /// Whether the certificate's issuer name matches `other`.
    ///
    /// The signature is not verified.
    package func isIssued(by other: X509Certificate) -> Bool {
        guard let own = Parsed(der), let issuer = Parsed(other.der) else { return false }
        return own.hasIssuer(issuer)
    }

    /// Whether the key and signature meet the minimum strength.
    ///
    /// BoringSSL does not check this.
    var isStrong: Bool {
        guard let parsed = Parsed(der) else { return false }

        // A self-signed certificate is trusted because it is configured, so its signature does not matter.
        let isSelfSigned = parsed.hasIssuer(parsed)
        let hasStrongSignature = isSelfSigned || parsed.signatureSecurityBits >= Self.minSecurityBits
        let hasStrongKey = parsed.keySecurityBits >= Self.minSecurityBits
        return hasStrongKey && hasStrongSignature
    }

    /// Whether the certificate was issued for this host, which is a name or an IP address.
    package func isValid(forHost host: String) -> Bool {
        // Clients do not accept an address that is listed as a DNS name.
        IPAddress(host) == nil ? isValid(forName: host) : isValid(forAddress: host)
    }

    /// Whether the certificate was issued for this IP address.
    func isValid(forAddress address: String) -> Bool {
        Parsed(der)?.lists(address: address) ?? false
    }

    /// Whether the certificate was issued for this host name, exactly or through a wildcard for its first label.
    func isValid(forName name: String) -> Bool {
        // libcrypto would treat a leading dot as matching any host in that domain.
        guard !name.isEmpty, !name.hasPrefix(".") else { return false }
        return Parsed(der)?.lists(name: name) ?? false
    }
}

/// A certificate parsed by libcrypto.
@safe private final class Parsed {
    // SAFETY: This applies to every use of `handle` below. The object owns it until `deinit`. libcrypto's getters
    // return pointers into it, and no such pointer outlives the method that obtained it.
    private let handle: OpaquePointer

    init?(_ der: [UInt8]) {
        // SAFETY: `d2i_X509` reads at most `count` bytes and copies what it keeps.
        let handle = unsafe der.withUnsafeBufferPointer { bytes in
            var cursor = bytes.baseAddress
            return unsafe d2i_X509(nil, &cursor, bytes.count)
        }
        guard let handle = unsafe handle else { return nil }
        unsafe self.handle = handle
    }

    deinit {
        unsafe X509_free(handle)
    }

    /// Zero if libcrypto does not know the algorithm.
    var keySecurityBits: CInt {
        guard let key = unsafe X509_get0_pubkey(handle) else { return 0 }
        return unsafe EVP_PKEY_get_security_bits(key)
    }

    /// Zero if libcrypto does not know the algorithm.
    var signatureSecurityBits: CInt {
        var bits: CInt = 0
        let isKnown = unsafe X509_get_signature_info(handle, nil, nil, &bits, nil) == 1
        return isKnown ? bits : 0
    }

    func hasIssuer(_ other: Parsed) -> Bool {
        unsafe X509_NAME_cmp(X509_get_issuer_name(handle), X509_get_subject_name(other.handle)) == 0
    }

    func lists(address: String) -> Bool {
        // SAFETY: Swift passes a null-terminated string, and libcrypto does not retain it.
        unsafe X509_check_ip_asc(handle, address, 0) == 1
    }

    func lists(name: String) -> Bool {
        let flags = UInt32(X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS)
        // SAFETY: We pass the name's exact length, and libcrypto does not retain the pointer.
        return unsafe X509_check_host(handle, name, name.utf8.count, flags, nil) == 1
    }
}
