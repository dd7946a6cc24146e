import NIOCore
import NIOSSL

extension TLSConfiguration {
    /// BoringSSL's defaults, minus SHA-1, plus P-521 and Ed25519.
    ///
    /// By default, BoringSSL does not accept the last two from a server.
    private static let signatureAlgorithms: [SignatureAlgorithm] = [
        .ecdsaSecp256R1Sha256, .ecdsaSecp384R1Sha384, .ecdsaSecp521R1Sha512, .ed25519,
        .rsaPssRsaeSha256, .rsaPssRsaeSha384, .rsaPssRsaeSha512,
        .rsaPkcs1Sha256, .rsaPkcs1Sha384, .rsaPkcs1Sha512,
    ]

    /// Applies the settings shared by servers and clients.
    ///
    /// Cipher suites are left at NIOSSL's defaults.
    mutating func applyPolicy() {
        minimumTLSVersion = .tlsv12

        // An unauthenticated peer chooses among these, so each must be cheap to compute (CVE-2002-20001).
        curves = [.x25519, .secp256r1, .secp384r1]

        signingSignatureAlgorithms = Self.signatureAlgorithms
        verifySignatureAlgorithms = Self.signatureAlgorithms

        // By default, closing waits 5 s for `close_notify`, which an idle or unresponsive peer never sends.
        shutdownTimeout = .milliseconds(100)
    }
}
