/// A throwaway certificate with its key, as PEM files; each can also act as an authority.
package struct Certificate: Sendable {
    package let path, keyPath: String

    /// Makes a certificate with `openssl`, self-signed unless `authority` is given; `isOver` makes an expired one.
    package static func make(
        for names: String = "DNS:localhost,IP:127.0.0.1",
        in sandbox: Sandbox,
        as name: String = "tls",
        by authority: Certificate? = nil,
        days: Int = 30,
        isOver: Bool = false
    ) async throws -> Certificate {
        let path = "\(sandbox.path)/\(name).pem"
        let keyPath = path + ".key"  // where HAProxy looks for it
        var request = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
        request += ["-days", "\(days)", "-subj", "/CN=\(name)", "-addext", "subjectAltName=\(names)"]
        if let authority { request += ["-CA", authority.path, "-CAkey", authority.keyPath] }
        try await Finished(running: "openssl", request + ["-keyout", keyPath, "-out", path]).checked()
        if isOver {
            let expire = ["x509", "-in", path, "-signkey", keyPath, "-days", "-1", "-out", path]
            try await Finished(running: "openssl", expire).checked()
        }
        return Certificate(path: path, keyPath: keyPath)
    }
}
