/// The value of an access token or a ticket.
///
/// It is redacted in `print` and `dump`, so that it cannot end up in a log by accident.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Token: Hashable, Codable, Sendable, CustomStringConvertible, CustomReflectable {
    package let secret: String

    package init(_ secret: String) { self.secret = secret }

    package var description: String { "<redacted>" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
