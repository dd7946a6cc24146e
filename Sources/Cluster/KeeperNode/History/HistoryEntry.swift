package import KeeperCore

/// A history event in its stored form.
///
/// The property names are its JSON keys.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct HistoryEntry: Codable, Equatable, Sendable {
    /// The values of `type` in `GET /history` and in the audit log.
    package enum Kind: String, Codable, Sendable {
        case takeover
        case stepDown = "step-down"
        case crash
        /// A node was lost or removed.
        case membership
        case rotation
        case repair
        /// A forced refresh, or a request to step down.
        case operatorRequest = "operator-request"
        /// An administrator has changed an app or a client.
        case change
    }

    package enum Outcome: String, Codable, Sendable {
        case started, succeeded, failed
    }

    package var event: HistoryEvent
    /// Milliseconds since 1970 on the store's clock.
    package var atMs: Int64 = 0
    /// The node that recorded it.
    package var node = ""
    /// The client that requested the operation.
    package var client: String?
    /// The term that began or ended.
    package var epoch: Epoch?
    /// Nil if the event is about the lease or a client.
    package var app: CredentialID?
    /// Identifies the credential that was fetched.
    package var fingerprint: Fingerprint?
    /// WeChat's errcode, if there was one.
    package var errcode: Int?
    /// How long the call to WeChat took.
    package var tookMs: Int64?

    /// Creates an entry.
    ///
    /// The time and node are filled in when it is recorded.
    package init(
        _ event: HistoryEvent,
        client: String? = nil,
        epoch: Epoch? = nil,
        app: CredentialID? = nil,
        fingerprint: Fingerprint? = nil,
        errcode: Int? = nil,
        tookMs: Int64? = nil
    ) {
        self.event = event
        self.client = client
        self.epoch = epoch
        self.app = app
        self.fingerprint = fingerprint
        self.errcode = errcode
        self.tookMs = tookMs
    }

    package var kind: Kind {
        switch event {
        case .tookLease: .takeover
        case .resigned, .lostLease: .stepDown
        case .fetched, .fetchFailed, .storedLate: .rotation
        case .diedEarly: .repair
        case .nodeCrashed: .crash
        case .nodeLost, .nodeRemoved: .membership
        case .forcedRefresh, .requestedStepDown: .operatorRequest
        case .changed, .mayHaveChanged: .change
        }
    }

    package var outcome: Outcome {
        switch event {
        case .diedEarly, .forcedRefresh, .requestedStepDown, .mayHaveChanged: .started
        case .tookLease, .resigned, .lostLease, .fetched, .changed, .nodeRemoved: .succeeded
        case .fetchFailed, .storedLate, .nodeCrashed, .nodeLost: .failed
        }
    }
}
