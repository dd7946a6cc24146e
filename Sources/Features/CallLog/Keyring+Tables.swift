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

    /// A name for the store that every node derives alike, and that says nothing about what it stands for.
    func id(of fields: [String]) -> String {
        hmac(fields.joined(separator: "\t").utf8).prefix(Self.idBytes).hex
    }

    /// The table in Base64; no field may hold a tab or a newline.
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

    /// The table in `text`, which is empty if it cannot be decrypted.
    func decryptTable(_ text: String, context: String) -> [[String]] {
        guard let plain = decrypt(base64: text, context: context) else { return [] }
        return plain.split(separator: Self.newline).map { line in
            line.split(separator: Self.tab, omittingEmptySubsequences: false).dropLast().map { String(utf8: $0) }
        }
    }
}
