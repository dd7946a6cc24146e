import Basics
import Storage

/// Traffic is stored as encrypted tables, with one row per line and a tab after each field.
///
/// The format must stay compatible with other wxkeeper versions. Add new fields at the end of a row, and ignore unknown
/// fields when reading.
extension Keyring {
    private static let idBytes = 8
    private static let tab = UInt8(ascii: "\t")
    private static let newline = UInt8(ascii: "\n")

    /// Derives an opaque storage id from the fields.
    ///
    /// The id depends on the primary secret, so readers must merge the rows from before and after a rotation.
    func id(of fields: [String]) -> String {
        hmac(fields.joined(separator: "\t").utf8).prefix(Self.idBytes).hex
    }

    /// Encrypts a table and encodes it as Base64.
    ///
    /// Fields must not contain tabs or newlines.
    func encryptTable(_ lines: [[String]], context: String) -> String {
        var plain: [UInt8] = []
        for fields in lines {
            for field in fields {
                plain.append(contentsOf: field.utf8)
                plain.append(Self.tab)
            }
            plain.append(Self.newline)
        }
        return encryptToBase64(plain, context: context)
    }

    /// Decrypts a table, or returns an empty one if that fails.
    func decryptTable(_ text: String, context: String) -> [[String]] {
        guard let plain = decrypt(base64: text, context: context) else { return [] }
        return plain.split(separator: Self.newline).map { line in
            line.split(separator: Self.tab, omittingEmptySubsequences: false).dropLast().map { String(utf8: $0) }
        }
    }
}
