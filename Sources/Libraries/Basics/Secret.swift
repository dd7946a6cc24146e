/// A password or key.
///
/// It prints as `<redacted>`, so it cannot be logged by accident.
package struct Secret: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    private let text: String

    package init(_ text: String) {
        self.text = text
    }

    /// Returns the secret itself.
    ///
    /// Never put the result into a log, an error or an argument list.
    package func reveal() -> String { text }

    package var description: String { "<redacted>" }

    /// The mirror is empty, so that `dump` shows nothing either.
    package var customMirror: Mirror { Mirror(self, children: []) }
}
