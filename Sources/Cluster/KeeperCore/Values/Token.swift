/// The value of an access token or a ticket.
///
/// Neither printing nor `dump` shows it, so that it cannot reach a log by accident.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Token: Hashable, Codable, Sendable, CustomStringConvertible, CustomReflectable {
    package let secret: String

    package init(_ secret: String) { self.secret = secret }

    package var description: String { "<redacted>" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
