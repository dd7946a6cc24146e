import Basics
import Storage

/// Traffic is stored as encrypted tables: lines of fields, with a tab after each.
///
/// Other versions read these tables, so a new field goes at the end of its line, and a reader ignores the fields that
/// it does not know.
extension Keyring {
    private static let idBytes = 8
    private static let tab = UInt8(ascii: "\t")
    private static let newline = UInt8(ascii: "\n")

    /// Derives an opaque storage id from the fields, which is the same on every node.
    func id(of fields: [String]) -> String {
        hmac(fields.joined(separator: "\t").utf8).prefix(Self.idBytes).hex
    }

    /// Encrypts a table to Base64, whose fields must not contain a tab or a newline.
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
