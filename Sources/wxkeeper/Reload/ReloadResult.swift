/// A node's response to `wxkeeper reload`, already in the caller's language.
enum ReloadResult: Codable, Sendable {
    case applied(summary: String, warnings: [String])
    /// The node applied everything except some certificates.
    case partlyApplied(errors: [String], warnings: [String])
    /// The node kept its previous configuration.
    case rejected(reasons: [String])
    /// The node did not reload, because it uses a different configuration file.
    case otherFile
}
