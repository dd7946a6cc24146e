package import KeeperCore
package import Localization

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
        /// A forced refresh, a request to step down, or discarding events.
        case operatorRequest = "operator-request"
        /// An administrator has changed an app or a client.
        case change
        /// A login to the console.
        case login
        case secretRotation = "secret-rotation"
    }

    /// The client that requested something, and its address.
    package struct Author: Sendable {
        package let client: String
        package let address: String?

        package init(client: String, address: String?) {
            self.client = client
            self.address = address
        }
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
    /// Where the client's request came from.
    package var address: String?
    /// What a change did to the settings of its app or client.
    package var settings: [SettingChange]?
    /// Why the client's request failed.
    package var failure: Localized?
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
        by author: Author? = nil,
        epoch: Epoch? = nil,
        app: CredentialID? = nil,
        fingerprint: Fingerprint? = nil,
        errcode: Int? = nil,
        tookMs: Int64? = nil
    ) {
        self.event = event
        client = author?.client
        address = author?.address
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
        case .forcedRefresh, .forcedRefreshEnded, .requestedStepDown, .discardedEvents: .operatorRequest
        case .changed, .mayHaveChanged: .change
        case .loggedIn: .login
        case .secretReplaced: .secretRotation
        }
    }

    package var outcome: Outcome {
        switch event {
        case .diedEarly, .requestedStepDown, .mayHaveChanged: .started
        case .tookLease, .resigned, .lostLease, .fetched, .changed, .nodeRemoved, .loggedIn, .secretReplaced:
            .succeeded
        case .forcedRefreshEnded, .discardedEvents: .succeeded
        case .forcedRefresh: failure == nil ? .started : .failed
        case .fetchFailed, .storedLate, .nodeCrashed, .nodeLost: .failed
        }
    }

    /// The id of the client that was changed, if the entry is about one.
    package var changedClient: String? {
        switch event {
        case .changed(let change, _), .mayHaveChanged(let change, _): change.client
        default: nil
        }
    }
}
