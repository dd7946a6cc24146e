/// A length-limited piece of external text, such as curl's error message.
///
/// Records, members and history entries have size limits in the store, so they hold such text only in this form.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Excerpt: Hashable, Codable, Sendable {
    package static let maxBytes = 300

    package let text: String

    /// Truncates `text` to `maxBytes`.
    ///
    /// A character that is cut in two becomes U+FFFD.
    package init(_ text: String) {
        self.text = String(decoding: text.utf8.prefix(Self.maxBytes), as: UTF8.self)
    }
}
