/// Which cluster secrets a node has, and what it still needs its secondary secret for.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct SecretUse: Hashable, Codable, Sendable {
    /// Identifies `cluster.secret`.
    package var primary: Fingerprint
    /// Identifies `cluster.secondary-secret`.
    package var secondary: Fingerprint?
    /// Whether the node has found that nothing in Redis or on its disk needs the secondary secret.
    package var hasReencrypted = false
    /// For each of the two secrets, when the last pass that any node has signed with it expires, in Unix seconds.
    package var passExpiries: [Fingerprint: Int] = [:]

    package init(primary: Fingerprint, secondary: Fingerprint?) {
        self.primary = primary
        self.secondary = secondary
    }

    /// Whether the node can read what was written with this secret.
    package func accepts(_ secret: Fingerprint) -> Bool { secret == primary || secret == secondary }
}
