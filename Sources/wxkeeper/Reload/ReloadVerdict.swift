/// What a node answers to `wxkeeper reload`, already in the caller's language.
enum ReloadVerdict: Codable, Sendable {
    case applied(summary: String, warnings: [String])
    /// Nothing has changed.
    case refused(reasons: [String])
    /// The node was started with another configuration than the one in the request, and has not reloaded.
    case otherFile
}
