package import Basics

/// The format of generated keys: a prefix that secret scanners can recognize, followed by 168 random bits.
///
/// A key has 32 characters, like an AppSecret, because some programs store it in a column of that width.
package enum GeneratedKey {
    private static let prefix = "wxk_"
    private static let byteCount = make().reveal().utf8.count

    package static func make() -> Secret {
        Secret(prefix + Crypto.randomBytes(21).base64URL)
    }

    /// Whether the text has the prefix and length of a generated key.
    package static func resembles(_ text: String) -> Bool {
        text.utf8.starts(with: prefix.utf8) && text.utf8.count == byteCount
    }
}
