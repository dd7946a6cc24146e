import Basics

/// What a client that can `call` gets instead of a token: `wxp_`, then a signature and its claims in hexadecimal.
package struct Pass {
    package static let prefix = "wxp_"
    /// Of the HMAC-SHA256 that signs it.
    static let signatureBytes = 16
    private static let maxTextBytes = 1024

    let app: String
    let client: String
    /// In Unix seconds.
    let expiry: Int

    /// What is signed.
    var claims: [UInt8] { Array("\(app) \(client) \(expiry)".utf8) }

    func text(withSignature signature: [UInt8]) -> String {
        Self.prefix + (signature + claims).hex
    }
}

extension Pass {
    /// Reads the claims of whatever has the form of a pass.
    init?(unverified text: String) {
        guard text.utf8.count <= Self.maxTextBytes, text.utf8.starts(with: Self.prefix.utf8) else { return nil }
        let digits = String(utf8: text.utf8.dropFirst(Self.prefix.utf8.count))
        guard let bytes = [UInt8](hex: digits) else { return nil }

        let claims = bytes.dropFirst(Self.signatureBytes).split(separator: UInt8(ascii: " "), maxSplits: 2)
        guard claims.count == 3, let expiry = Int(String(utf8: claims[2])) else { return nil }
        self.init(app: String(utf8: claims[0]), client: String(utf8: claims[1]), expiry: expiry)
    }
}
