/// The beginning of a text that somebody else wrote, such as curl's description of an error.
///
/// Records, members and history entries have size limits in the store, so they carry such text only in this form.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Excerpt: Hashable, Codable, Sendable {
    package static let maxBytes = 300

    package let text: String

    /// Cuts `text` after `maxBytes`; a character that is cut in two becomes U+FFFD.
    package init(_ text: String) {
        self.text = String(decoding: text.utf8.prefix(Self.maxBytes), as: UTF8.self)
    }
}
