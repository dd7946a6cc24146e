package import Basics
package import KeeperConfiguration
package import KeeperCore

/// An administrator's request to change an app or a client.
package struct ChangeRequest: Sendable {
    package enum Action: Sendable {
        /// Adds a client, or patches an existing client's settings. See `ClientPatch`.
        case putClient(String, JSONValue)
        /// Gives a client a new key, which is generated unless the request has its digest.
        ///
        /// Its other keys stay valid for at most `grace`.
        case rotateKey(ofClient: String, grace: Duration, keyDigest: [UInt8]? = nil)
        /// Permanently revokes a client's keys, and removes the client unless it is defined in the file.
        case revokeClient(String)
        /// Rejects a client's requests until it is resumed, even if it is defined in the file.
        case suspendClient(String)
        case resumeClient(String)
        /// Adds an app, or patches an existing app's settings.
        case putApp(AppID, JSONValue)
        case removeApp(AppID)
        /// Makes an app's previous callback keys stop working after `grace`.
        case setCallbackGrace(ofApp: AppID, Duration)
    }

    /// A condition on the app or client, from `If-Match` or `If-None-Match`.
    package enum Precondition: Equatable, Sendable {
        case exists
        case isNew
        case hasVersion(oneOf: [String])
    }

    package let action: Action
    /// The id of the requesting client.
    package let author: String
    /// The digest of the key that the client authenticated with.
    package let authorKey: [UInt8]
    package var authorAddress: IPAddress?
    /// For the audit trail: the node that received the request, and when, as in `HistoryEntry`.
    package var node = ""
    package var atMs: Int64 = 0
    /// Whether the client presented a console session rather than the key itself.
    package var isFromSession = false
    package var precondition: Precondition?
    /// Whether to proceed even if no admin would be left, or a new secret cannot be verified.
    package var isForced = false
    /// Whether a WeCom app keeps the clients, waiting events and chats that its name already has.
    package var isSameApp = false
    /// The subscribers that have waiting events, if the request may give a WeCom app its name.
    package var backlogs: Set<Subscriber.ID> = []

    package init(_ action: Action, by author: String, holding authorKey: [UInt8]) {
        self.action = action
        self.author = author
        self.authorKey = authorKey
    }

    /// The app or client to change.
    package var item: DirectoryItem {
        switch action {
        case .putClient(let id, _), .rotateKey(let id, _, _), .revokeClient(let id): .client(id)
        case .suspendClient(let id), .resumeClient(let id): .client(id)
        case .putApp(let id, _), .removeApp(let id), .setCallbackGrace(let id, _): .app(id)
        }
    }
}

/// An accepted request and the entries that implement it.
package struct Change: Sendable {
    /// The description for the history.
    package let summary: DirectoryChange
    /// The entries, of which there are none if the change has nothing to do.
    ///
    /// The last one is about the requested app or client, and a node that has it has every revocation among them too.
    package let entries: [RegistryEntry]
    package var effect = Effect.keepsAccess
    /// Whether everything is already as requested, so that nothing is written or recorded.
    ///
    /// The `entries` are then existing ones, which the other nodes should still confirm.
    package var isIdle = false
    /// The newly generated key.
    ///
    /// It is never stored.
    package var key: Secret?
    /// Further entries for the history, which follow the `summary`.
    package var details: [DirectoryChange] = []
    /// What the audit trail says about the change, once it is made.
    package var records: [HistoryEntry] = []

    /// The app as the change defines it, or nil if the change does not add or edit an app.
    package var app: App? {
        guard case .app(let app) = entries.last?.content else { return nil }
        return app
    }
}

/// Why a request was rejected or failed.
///
/// Nothing has changed, unless the case says otherwise.
package enum ChangeRejection: Error, Sendable {
    /// Since the request arrived, its key has expired, been revoked or lost the `admin` permission.
    case authorRevoked
    /// A console session tried to add, edit or revoke an admin, or to rotate its key.
    case keyRequired
    case invalid([Problem])
    case notFound
    case definedInFile
    case preconditionFailed
    /// A request to add a client has failed its precondition, and the existing client is not as requested.
    case clientDiffers(ClientDifference)
    /// No client with the `admin` permission and a valid key would be left.
    case lastAdmin
    /// The hash for a new client or for a rotation is that of a key that is in use, or that has ended.
    case keyTaken
    /// The hash for an existing client is not that of its current key.
    case keyDiffers
    /// The client already has this many valid keys.
    case tooManyKeys(Int)
    /// The maximum number of apps or clients has been reached.
    case full(Int)
    case nameInUse(ReusedName)

    case secretRejected(FetchFailure)
    /// WeChat did not confirm whether the secret is correct.
    case secretUnchecked(FetchFailure)
    /// A classic app may not use `stable_token`, which is the only safe way to test its secret.
    case secretUnverifiable(FetchFailure)

    case storeUnavailable(StoreError)
    case diskUnavailable(StoreError)
    /// Writing the change to the store or the disk could not be confirmed.
    ///
    /// It may have taken effect, or may still do so.
    case unconfirmed(DirectoryChange)
}
