/// A password or a key; prints as `<redacted>`.
package struct Secret: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    private let text: String

    /// Wraps the text.
    package init(_ text: String) { self.text = text }
    /// The text itself; never for a log or an error.
    package func reveal() -> String { text }
    /// Never the secret.
    package var description: String { "<redacted>" }
    /// Empty, so that `dump` shows nothing either.
    package var customMirror: Mirror { Mirror(self, children: []) }
}
