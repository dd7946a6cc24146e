import Basics

/// The stand-in for a token that clients with the `call` permission receive.
///
/// Its text is `wxp_` followed by the signature and the claims in hexadecimal.
package struct Pass {
    package static let prefix = "wxp_"
    /// The length of the signature, which is a truncated HMAC-SHA256.
    static let signatureBytes = 16
    private static let maxTextBytes = 1024

    let app: String
    let client: String
    /// The expiry time in Unix seconds.
    let expiry: Int

    /// The bytes that the pass carries after its signature.
    var claims: [UInt8] { Array("\(app) \(client) \(expiry)".utf8) }

    func text(withSignature signature: [UInt8]) -> String {
        Self.prefix + (signature + claims).hex
    }
}

extension Pass {
    /// Parses the claims of a pass without checking its signature.
    init?(unverified text: String) {
        guard text.utf8.count <= Self.maxTextBytes, text.utf8.starts(with: Self.prefix.utf8) else { return nil }
        let digits = String(utf8: text.utf8.dropFirst(Self.prefix.utf8.count))
        guard let bytes = [UInt8](hex: digits) else { return nil }

        let claims = bytes.dropFirst(Self.signatureBytes).split(separator: UInt8(ascii: " "), maxSplits: 2)
        guard claims.count == 3, let expiry = Int(String(utf8: claims[2])) else { return nil }
        self.init(app: String(utf8: claims[0]), client: String(utf8: claims[1]), expiry: expiry)
    }
}
