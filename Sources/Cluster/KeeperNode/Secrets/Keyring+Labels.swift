import Basics
import Storage

extension Keyring {
    private static let labelBytes = 4

    /// Returns eight hexadecimal digits to display in place of a hash whose input might be guessed, such as a key's.
    ///
    /// The label changes with the primary secret, so compare only labels from the same response.
    package func label(forHash hash: String) -> String {
        hmac("label \(hash)".utf8).prefix(Self.labelBytes).hex
    }
}
