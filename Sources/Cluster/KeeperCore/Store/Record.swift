/// What the store holds for one credential.
///
/// Only `credential` and `lastFailure` are encrypted and authenticated. Any client with write access to Redis can forge
/// the rest. An open call and `isInDoubt` are the record's *marks*: each means that WeChat may have issued a newer
/// token than this one.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Record: Equatable, Codable, Sendable {
    /// The fields that `begin` compares in its compare-and-set.
    package struct Revision: Equatable, Sendable {
        package var version: UInt64
        package var call: OpenCall.ID?
    }

    /// The version of a record without a credential, and of a missing record.
    package static let emptyVersion: UInt64 = 0

    /// The version of a record that holds `credential`.
    package static func version(holding credential: Credential?) -> UInt64 { credential?.version ?? emptyVersion }

    /// The credential's version, stored in plain text so that the store can compare it.
    package var version = Record.emptyVersion
    /// Nil if there is no credential or it cannot be decrypted.
    package var credential: Credential?
    /// Why the last call failed.
    package var lastFailure: FetchFailure?
    /// A call that has been announced and not yet closed.
    package var call: OpenCall?
    package var isInDoubt = false

    package init() {}

    package var revision: Revision { Revision(version: version, call: call?.id) }

    /// Whether the record was written without this cluster's secret.
    var isForeign: Bool { version != Self.emptyVersion && credential == nil }

    /// Whether the record has a mark.
    ///
    /// A placeholder is not a mark: it delays calls, but does not put the token in doubt.
    var isMarked: Bool { isInDoubt || call?.isPlaceholder == false }
}

extension Record {
    /// Decodes a record, ignoring an unrecognized failure written by a newer version.
    ///
    /// Otherwise the state file would look corrupt after a downgrade. In Redis the failure is encrypted separately,
    /// which has the same effect.
    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        version = try container.decode(UInt64.self, forKey: .version)
        credential = try container.decodeIfPresent(Credential.self, forKey: .credential)
        lastFailure = try? container.decodeIfPresent(FetchFailure.self, forKey: .lastFailure)
        call = try container.decodeIfPresent(OpenCall.self, forKey: .call)
        isInDoubt = try container.decode(Bool.self, forKey: .isInDoubt)
    }
}

/// A call to WeChat that may still be in progress.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct OpenCall: Equatable, Codable, Sendable {
    /// A random, nonzero number of at most 2^52 in magnitude, so that Lua can represent it exactly.
    package typealias ID = Int64

    /// Negative for a placeholder.
    package var id: ID
    /// The call's time limit (W), in whole milliseconds.
    ///
    /// The call is over this long after it was announced.
    package var window: Duration

    package init(id: ID, window: Duration) {
        self.id = id
        self.window = window
    }

    /// Creates an open call that stands in for any call that a lost record may have held.
    ///
    /// This makes other nodes wait too, even if they never saw that the record was missing (rule 3 of `CallGuard`).
    static func placeholder(_ id: ID, window: Duration) -> OpenCall { OpenCall(id: -id, window: window) }

    var isPlaceholder: Bool { id < 0 }
}
