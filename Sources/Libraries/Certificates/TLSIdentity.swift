package import NIOSSL

/// A validated certificate chain and its matching private key.
package struct TLSIdentity: Hashable, Sendable {
    /// Why a chain and a key cannot be used.
    package enum ValidationError: Error {
        /// The key does not belong to the first certificate of the chain.
        case keyMismatch
        /// A certificate has an RSA key of less than 2048 bits, or is signed with SHA-1 or MD5.
        case weakCertificate
        /// The chain is empty, or BoringSSL does not support the type of its first key.
        case unsupportedCertificate
    }

    /// The paths of the two PEM files.
    package struct Files: Hashable, Sendable {
        package var certificate: String
        package var key: String

        package init(certificate: String, key: String) {
            self.certificate = certificate
            self.key = key
        }
    }

    /// The leaf certificate, followed by its issuers.
    ///
    /// It is never empty.
    package let chain: [X509Certificate]
    /// Where the chain and the key were read from.
    package let files: Files

    let key: PrivateKey

    /// The earliest expiry in the chain, in Unix seconds.
    ///
    /// An issuer can expire before the leaf certificate does.
    package var expiry: Int { chain.map(\.expiry).reduce(.max, min) }

    /// When the whole chain becomes valid, in Unix seconds.
    package var validFrom: Int { chain.map(\.validFrom).reduce(.min, max) }

    /// Checks that `key` belongs to the first certificate of `chain`, and that no certificate is weak.
    package init(chain: [X509Certificate], key: PrivateKey, files: Files) throws(ValidationError) {
        guard !chain.isEmpty else { throw .unsupportedCertificate }
        self.chain = chain
        self.key = key
        self.files = files

        // NIOSSL checks a key against its certificate only when it creates a context.
        do {
            _ = try makeServerContext()
        } catch NIOSSLError.failedToLoadPrivateKey {
            throw .keyMismatch
        } catch {
            throw .unsupportedCertificate
        }

        guard chain.allSatisfy(\.isStrong) else { throw .weakCertificate }
    }

    /// Whether the leaf certificate's issuer is in the chain or in `authorities`.
    package func hasIssuer(additionalAuthorities authorities: [X509Certificate]) -> Bool {
        let own = chain[0]
        return (chain + authorities).contains { own.isIssued(by: $0) }
    }

    /// Creates the context for `NIOSSLServerHandler`.
    ///
    /// Share the context between connections, because a session can be resumed only with the context that created it.
    /// The initializer has already created one successfully, so this is not expected to throw.
    package func makeServerContext() throws -> NIOSSLContext {
        var configuration = try TLSConfiguration.makeServerConfiguration(
            certificateChain: makeCertificateSources(),
            privateKey: .privateKey(key.makeNIOSSLKey())
        )
        configuration.applyPolicy()
        return try NIOSSLContext(configuration: configuration)
    }

    func makeCertificateSources() throws -> [NIOSSLCertificateSource] {
        try chain.map { try .certificate($0.makeNIOSSLCertificate()) }
    }
}
