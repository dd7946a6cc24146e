/// An app or a client.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum DirectoryItem: Hashable, Comparable, Codable, Sendable {
    case app(AppID)
    case client(String)
}
