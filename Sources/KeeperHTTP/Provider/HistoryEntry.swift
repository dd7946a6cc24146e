public import KeeperCore

/// One line of the cluster's history: what became of the lease, or of one app's token.
///
/// It stands in Redis and in the answer of `GET /history` as it is here, and every node tells the same; so it is made
/// of plain texts and numbers. It holds no token, only the fingerprint of one.
public struct HistoryEntry: Codable, Equatable, Sendable {
    /// When it was, in milliseconds since 1970 by the clock of the store.
    public var atMs: Int64
    /// The node that tells of it.
    public var node: String
    /// `takeover` or `step-down` of the lease, `rotation` or `repair` of a token, or the `order` of an operator.
    public var what: String
    /// What came of it, in the words of the audit.
    public var outcome: String
    /// One sentence for people, at most `longestSummary` characters.
    public var summary: String
    /// What it came from, for people; nil if the sentence says all.
    public var reason: String?
    /// The client whose order it was.
    public var client: String?
    /// The term that it is about.
    public var epoch: UInt64?
    /// The app whose token it is about; nil: it is about the lease.
    public var appid: String?
    /// What may be shown of the token that came of it.
    public var fingerprint: String?
    /// WeChat's code, if it gave one.
    public var errcode: Int?
    /// How long it took.
    public var tookMs: Int64?

    /// Longer sentences are cut.
    public static let longestSummary = 500

    /// What the audit would be told, as `node` tells it.
    /// - Parameter time: since 1970, by the clock of the store.
    public init(_ record: AuditRecord, by node: NodeName, at time: Duration) {
        atMs = time.milliseconds
        self.node = node.rawValue
        what = record.what
        outcome = record.outcome.rawValue
        summary = String((record.why ?? "").prefix(Self.longestSummary))
        client = record.client
        appid = record.app?.rawValue
        fingerprint = record.token?.rawValue
        errcode = record.errcode
    }
}

/// What a cluster remembers of itself, newest first.
///
/// Who led and what became of tokens are two lists, each with room of its own: ten thousand apps whose tokens are
/// replaced leave the terms alone.
public struct History: Codable, Equatable, Sendable {
    /// Who led, why that changed, and who asked for it.
    public var terms: [HistoryEntry]
    /// What became of tokens.
    public var rotations: [HistoryEntry]

    /// How many entries about the lease are kept.
    public static let mostTerms = 200
    /// How many entries about tokens are kept.
    public static let mostRotations = 2000

    /// Bundles the two lists.
    public init(terms: [HistoryEntry] = [], rotations: [HistoryEntry] = []) {
        self.terms = terms
        self.rotations = rotations
    }
}
