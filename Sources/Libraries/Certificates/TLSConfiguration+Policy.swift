import NIOCore
import NIOSSL

extension TLSConfiguration {
    /// BoringSSL's defaults without SHA-1, and with P-521 and Ed25519, which it would not accept from a server.
    private static let signatureAlgorithms: [SignatureAlgorithm] = [
        .ecdsaSecp256R1Sha256, .ecdsaSecp384R1Sha384, .ecdsaSecp521R1Sha512, .ed25519,
        .rsaPssRsaeSha256, .rsaPssRsaeSha384, .rsaPssRsaeSha512,
        .rsaPkcs1Sha256, .rsaPkcs1Sha384, .rsaPkcs1Sha512,
    ]

    /// Applies the settings that servers and clients share, and leaves the ciphers at NIOSSL's defaults.
    mutating func applyPolicy() {
        minimumTLSVersion = .tlsv12

        // An unauthenticated peer chooses among these, so each must be cheap to compute (CVE-2002-20001).
        curves = [.x25519, .secp256r1, .secp384r1]

        signingSignatureAlgorithms = Self.signatureAlgorithms
        verifySignatureAlgorithms = Self.signatureAlgorithms

        // Closing waits for the peer's `close_notify`, by default for 5 s. An idle or silent peer never sends one.
        shutdownTimeout = .milliseconds(100)
    }
}
