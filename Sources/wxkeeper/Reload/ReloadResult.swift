/// A node's response to `wxkeeper reload`, already in the caller's language.
enum ReloadResult: Codable, Sendable {
    case applied(summary: String, warnings: [String])
    /// Nothing has changed.
    case rejected(reasons: [String])
    /// The node was started with a different configuration file than the request names, and did not reload.
    case otherFile
}
