/// A throwaway certificate and its key, as PEM files.
///
/// Any such certificate can also act as a CA.
package struct Certificate: Sendable {
    package let path: String
    package let keyPath: String

    /// Creates a certificate with `openssl`.
    ///
    /// The certificate is self-signed unless you pass an `authority`.
    ///
    /// `names` is the `subjectAltName`, and `name` is both the common name and the file name. `isExpired` creates a
    /// self-signed certificate that has just expired.
    package static func make(
        for names: String = "DNS:localhost,IP:127.0.0.1",
        in sandbox: Sandbox,
        as name: String = "tls",
        by authority: Certificate? = nil,
        days: Int = 30,
        isExpired: Bool = false
    ) async throws -> Certificate {
        let path = "\(sandbox.path)/\(name).pem"
        // HAProxy looks for the key under this name.
        let keyPath = path + ".key"

        var request = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
        request += ["-days", "\(days)", "-subj", "/CN=\(name)", "-addext", "subjectAltName=\(names)"]
        request += ["-keyout", keyPath, "-out", path]
        if let authority {
            request += ["-CA", authority.path, "-CAkey", authority.keyPath]
        }
        try await ProcessResult(running: "openssl", request).checked()

        if isExpired {
            // Recent versions of OpenSSL reject negative days. With zero, it is valid only for the current second.
            let expire = ["x509", "-in", path, "-signkey", keyPath, "-days", "0", "-out", path]
            try await ProcessResult(running: "openssl", expire).checked()
            try await Task.sleep(for: .seconds(1))
        }
        return Certificate(path: path, keyPath: keyPath)
    }
}
