import FoundationEssentials

extension TLSIdentity {
    /// Loads an identity from PEM files, without detailed error reporting.
    ///
    /// - Throws: A `CocoaError` if a file cannot be read or holds no usable key, and otherwise a `ValidationError`.
    package init(reading files: Files) throws {
        let chainText = try String(contentsOfFile: files.certificate, encoding: .utf8)
        let keyText = try String(contentsOfFile: files.key, encoding: .utf8)
        guard let key = PrivateKey(pem: keyText) else { throw CocoaError(.fileReadCorruptFile) }

        try self.init(chain: X509Certificate.all(inPEM: chainText), key: key, files: files)
    }
}
