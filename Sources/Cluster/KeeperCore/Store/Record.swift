/// What the store holds for one credential.
///
/// Only `credential` and `lastFailure` are sealed. Anyone who can write to Redis can forge the rest. An open call and
/// `isInDoubt` are the record's *marks*: either says that WeChat may have issued a newer token than this one.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Record: Equatable, Codable, Sendable {
    /// What `begin` compares.
    package struct Revision: Equatable, Sendable {
        package var version: UInt64
        package var call: OpenCall.ID?
    }

    /// The version of a record without a credential, and of a missing record.
    package static let emptyVersion: UInt64 = 0

    /// The version of a record that holds `credential`.
    package static func version(holding credential: Credential?) -> UInt64 { credential?.version ?? emptyVersion }

    /// The credential's version, outside the seal so that the store can compare it.
    package var version = Record.emptyVersion
    /// Nil if there is none or its seal does not open.
    package var credential: Credential?
    /// Why the last call failed.
    package var lastFailure: FetchFailure?
    /// A call that was announced and not closed.
    package var call: OpenCall?
    package var isInDoubt = false

    package init() {}

    package var revision: Revision { Revision(version: version, call: call?.id) }

    /// Whether it was written without this cluster's secret.
    var isForeign: Bool { version != Self.emptyVersion && credential == nil }

    /// Whether it has a mark; a placeholder delays calls, but casts no doubt on the token.
    var isMarked: Bool { isInDoubt || call?.isPlaceholder == false }
}

extension Record {
    /// Drops a failure that only a later version knows, so that a downgrade does not take the state file for damaged.
    ///
    /// In Redis, the failure has a seal of its own, with the same effect.
    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        version = try container.decode(UInt64.self, forKey: .version)
        credential = try container.decodeIfPresent(Credential.self, forKey: .credential)
        lastFailure = try? container.decodeIfPresent(FetchFailure.self, forKey: .lastFailure)
        call = try container.decodeIfPresent(OpenCall.self, forKey: .call)
        isInDoubt = try container.decode(Bool.self, forKey: .isInDoubt)
    }
}

/// A call to WeChat that may be under way.
///
/// Other versions read its `Codable` form; see "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct OpenCall: Equatable, Codable, Sendable {
    /// Random, not zero, and at most 2^52 in magnitude so that Lua handles it exactly.
    package typealias ID = Int64

    /// Negative for a placeholder.
    package var id: ID
    /// The call is over this long after it was announced; whole milliseconds.
    package var window: Duration

    package init(id: ID, window: Duration) {
        self.id = id
        self.window = window
    }

    /// Stands for whatever call a lost record may have held.
    static func placeholder(_ id: ID, window: Duration) -> OpenCall { OpenCall(id: -id, window: window) }

    var isPlaceholder: Bool { id < 0 }
}
