public import KeeperCore

/// Where it is written down who did what.
public protocol Auditing: Sendable {
    /// Which reads of tokens and tickets it is told.
    var reads: AuditedReads { get }
    /// Takes a record that is written as soon as can be, and returns at once: on any thread, however slow the disk is.
    ///
    /// One that cannot be written is counted.
    func note(_ record: AuditRecord)
    /// Returns when a record is written.
    /// - Throws: why it was not, or not within a few seconds; then what it tells of must not be done.
    func write(_ record: AuditRecord) async throws(AuditFailure)
    /// How many records were lost since the process started.
    var lostCount: Int { get }
}

/// Which reads of tokens and tickets stand in the audit.
public enum AuditedReads: String, CaseIterable, Sendable {
    /// None.
    case none
    /// The first in each minute of one app by one client from one address.
    case sampled
    /// Every one.
    case all
}

/// Why a record was not written.
public struct AuditFailure: Error, Equatable, Sendable {
    /// A few words without a secret.
    public var reason: String

    /// Describes a failure.
    public init(reason: String) { self.reason = reason }
}

/// Who did what, from where, and what came of it: one line of the audit, without its time.
///
/// Of a token it takes the fingerprint alone, and no text that a stranger has chosen.
public struct AuditRecord: Equatable, Sendable {
    /// The path that was asked, or what a node did by itself.
    public var what: String
    /// What came of it.
    public var outcome: Outcome
    /// The client that asked.
    public var client: String?
    /// The node that passed the request on.
    public var peer: NodeName?
    /// The address of the caller.
    public var address: String?
    /// The app that it is about.
    public var app: AppID?
    /// The token that a caller says was refused.
    public var reported: Fingerprint?
    /// The token that came of it.
    public var token: Fingerprint?
    /// Whether the token reported has been replaced.
    public var refreshed: Bool?
    /// The code that the caller was told, or WeChat's.
    public var errcode: Int?
    /// The request, on every node that had to do with it.
    public var request: TraceID?
    /// A sentence for people.
    public var why: String?
    /// How many there were, where several have one line.
    public var count: Int?
    /// Whether it is left out before others are, where there is no room for all; written nowhere.
    public var givesWay = false

    /// What came of something.
    public enum Outcome: String, Sendable {
        /// Nothing yet: another line will tell.
        case begun
        /// What was asked for.
        case done
        /// The caller was refused for who it is or how often it asks.
        case refused
        /// Anything else.
        case failed
    }

    /// Describes what has happened; whatever else is known is put in afterwards.
    public init(_ what: String, _ outcome: Outcome) {
        self.what = what
        self.outcome = outcome
    }
}

extension AuditRecord: Encodable {
    private enum Key: String, CodingKey {
        case what, outcome, client, peer, from, app, reported, token, refreshed, errcode, request, why, count
    }

    /// One member for each thing that is known.
    public func encode(to encoder: any Encoder) throws {
        var object = encoder.container(keyedBy: Key.self)
        try object.encode(what, forKey: .what)
        try object.encode(outcome.rawValue, forKey: .outcome)
        try object.encodeIfPresent(client, forKey: .client)
        try object.encodeIfPresent(peer?.rawValue, forKey: .peer)
        try object.encodeIfPresent(address, forKey: .from)
        try object.encodeIfPresent(app?.rawValue, forKey: .app)
        try object.encodeIfPresent(reported?.rawValue, forKey: .reported)
        try object.encodeIfPresent(token?.rawValue, forKey: .token)
        try object.encodeIfPresent(refreshed, forKey: .refreshed)
        try object.encodeIfPresent(errcode, forKey: .errcode)
        try object.encodeIfPresent(request?.description, forKey: .request)
        try object.encodeIfPresent(why, forKey: .why)
        try object.encodeIfPresent(count, forKey: .count)
    }
}
