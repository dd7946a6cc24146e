import CSSL
import Glibc

/// The certificates that one side of TLS connections shows and trusts.
///
/// It uses the system's libssl, which libcurl loads anyway and the distribution keeps patched. Requires TLS 1.2 or later,
/// and allows only X25519, P-256 and P-384 for key exchange, so no DHE. Within that, the system's policy
/// chooses the ciphers.
@safe package final class TLSContext: @unchecked Sendable, Equatable {
    /// Our own certificate, then its chain.
    package let certificates: [TLSCertificate]

    let handle: OpaquePointer
    private let authorities: [TLSCertificate]?

    /// Makes a context; nil trusts the system's authorities, and a server passes `[]`.
    /// - Throws: if the key belongs to another certificate, or the system's policy finds a certificate too weak.
    package init(trusting authorities: [TLSCertificate]?, showing identity: TLSIdentity? = nil) throws(TLSError) {
        ERR_clear_error()
        guard let handle = unsafe SSL_CTX_new(TLS_method()) else { throw TLSError() }
        unsafe self.handle = handle
        (self.authorities, certificates) = (authorities, identity?.certificates ?? [])
        unsafe CSSL_configure(handle)
        try require(unsafe CSSL_limit_key_exchange(handle))

        if authorities == nil { try require(unsafe SSL_CTX_set_default_verify_paths(handle)) }
        for authority in authorities ?? [] {
            try require(unsafe X509_STORE_add_cert(SSL_CTX_get_cert_store(handle), authority.handle))
        }
        guard let identity else { return }
        try require(unsafe SSL_CTX_use_certificate(handle, certificates.first?.handle))
        for link in certificates.dropFirst() { try require(unsafe CSSL_add_to_chain(handle, link.handle)) }
        try require(unsafe SSL_CTX_use_PrivateKey(handle, identity.key.handle))
        try require(unsafe SSL_CTX_check_private_key(handle))
    }

    deinit { unsafe SSL_CTX_free(handle) }

    /// Whether both show and trust the same certificates.
    package static func == (left: TLSContext, right: TLSContext) -> Bool {
        left.certificates == right.certificates && left.authorities == right.authorities
    }
}

/// Our own certificate, then its chain, and the key of the first.
package typealias TLSIdentity = (certificates: [TLSCertificate], key: TLSKey)

/// An X.509 certificate.
@safe package final class TLSCertificate: @unchecked Sendable, Equatable {
    let handle: OpaquePointer

    /// The certificates in PEM text; empty if there is none, or if one is damaged.
    package static func all(in pem: String) -> [TLSCertificate] {
        let all = unsafe read(pem) { unsafe PEM_read_bio_X509($0, nil, $1, nil).map(TLSCertificate.init) }
        return ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE ? all : []
    }

    private init(_ handle: OpaquePointer) { unsafe self.handle = handle }
    deinit { unsafe X509_free(handle) }

    /// The Unix second at which it expires.
    package var expiry: Int {
        var end = unsafe tm()
        return unsafe ASN1_TIME_to_tm(X509_get0_notAfter(handle), &end) == 1 ? timegm(&end) : 0
    }

    /// Whether it names `other` as its issuer; the signature is not checked.
    package func isIssued(by other: TLSCertificate) -> Bool {
        unsafe X509_NAME_cmp(X509_get_issuer_name(handle), X509_get_subject_name(other.handle)) == 0
    }

    /// Whether `key` is its private key.
    package func matches(_ key: TLSKey) -> Bool { unsafe X509_check_private_key(handle, key.handle) == 1 }

    /// Whether both have the same bytes.
    package static func == (left: TLSCertificate, right: TLSCertificate) -> Bool {
        unsafe X509_cmp(left.handle, right.handle) == 0
    }
}

/// A private key.
@safe package final class TLSKey: @unchecked Sendable {
    let handle: OpaquePointer

    /// The first key in PEM text; nil if there is none, or if it needs a password.
    package static func first(in pem: String) -> TLSKey? {
        unsafe read(pem) { unsafe PEM_read_bio_PrivateKey($0, nil, $1, nil).map(TLSKey.init) }.first
    }

    private init(_ handle: OpaquePointer) { unsafe self.handle = handle }
    deinit { unsafe EVP_PKEY_free(handle) }
}

/// Why TLS failed.
package struct TLSError: Error, CustomStringConvertible {
    /// Mostly OpenSSL's words, such as "wrong version number" or "certificate has expired".
    package let description: String

    init(_ description: String) { self.description = description }

    /// The first error since this thread called `ERR_clear_error`.
    init() {
        self.init(unsafe ERR_reason_error_string(ERR_get_error()).map { unsafe String(cString: $0) } ?? "TLS failed")
    }
}

func require(_ result: some BinaryInteger) throws(TLSError) {
    guard result > 0 else { throw TLSError() }
}

private typealias PasswordCallback =
    @convention(c) (UnsafeMutablePointer<CChar>?, CInt, CInt, UnsafeMutableRawPointer?) -> CInt

/// Calls `next` until it finds nothing more in the text.
private func read<Value>(_ pem: String, next: (OpaquePointer?, PasswordCallback) -> Value?) -> [Value] {
    ERR_clear_error()
    let source = unsafe BIO_new(BIO_s_secmem())
    defer { unsafe BIO_free(source) }
    unsafe BIO_puts(source, pem)
    var all: [Value] = []
    // Without a callback, OpenSSL would ask for a password on the terminal.
    while let value = unsafe next(source, { _, _, _, _ in -1 }) { all.append(value) }
    return all
}
