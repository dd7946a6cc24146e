/// What a node answers to `wxkeeper reload`, already in the caller's language.
enum ReloadVerdict: Codable, Sendable {
    case applied(summary: String, warnings: [String])
    /// Nothing has changed.
    case refused(reasons: [String])
}
