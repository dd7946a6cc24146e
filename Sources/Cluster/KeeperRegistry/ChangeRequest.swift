package import Basics
package import KeeperConfiguration
package import KeeperCore

/// What an administrator asks for.
package struct ChangeRequest: Sendable {
    package enum Action: Sendable {
        /// Adds a client with a new key, or patches the settings of one that exists.
        case putClient(String, Setting)
        /// Gives a client a new key; its other keys work for `grace` at most.
        case rotateKey(ofClient: String, grace: Duration)
        /// Ends a client's keys for good, and removes it unless it is in the file.
        case revokeClient(String)
        /// Adds an app, or patches the settings of one that exists.
        case putApp(AppID, Setting)
        case removeApp(AppID)
    }

    /// What must be true of the app or client, as `If-Match` and `If-None-Match` say it.
    package enum Precondition: Equatable, Sendable {
        case exists
        case isNew
        case hasVersion(oneOf: [String])
    }

    package let action: Action
    /// The id of the client that asks.
    package let author: String
    /// The digest of the key that it has shown.
    package let authorKey: [UInt8]
    package var authorAddress: IPAddress?
    package var precondition: Precondition?
    /// Whether to go ahead although no admin would be left, or WeChat cannot be asked about a new secret.
    package var isForced = false

    package init(_ action: Action, by author: String, holding authorKey: [UInt8]) {
        self.action = action
        self.author = author
        self.authorKey = authorKey
    }

    /// The app or client that it is about.
    package var item: Inventory.Item {
        switch action {
        case .putClient(let id, _), .rotateKey(let id, _), .revokeClient(let id): .client(id)
        case .putApp(let id, _), .removeApp(let id): .app(id)
        }
    }
}

/// A request that has been accepted, as the entries that carry it out.
package struct Change: Sendable {
    /// For the history.
    package let summary: DirectoryChange
    /// Never empty; they reach the store in one step.
    package let entries: [RegistryEntry]
    /// The key that the change has made, which exists nowhere else.
    package var key: Secret?

    /// The app as the change defines it; nil unless it adds or edits one.
    package var app: App? {
        guard case .app(let app) = entries.last?.content else { return nil }
        return app
    }
}

/// Why a request was not carried out; unless the case says otherwise, nothing has changed.
package enum ChangeRefusal: Error, Sendable {
    /// Since the request arrived, its key has ended or has lost the right `admin`.
    case authorRevoked
    case mistakes([Problem])
    case notFound
    case definedInFile
    case preconditionFailed
    /// No client with the right `admin` and a key would be left.
    case lastAdmin
    /// The client has this many keys that still work.
    case tooManyKeys(Int)
    /// There are this many apps, or clients, already.
    case full(Int)

    case secretRefused(FetchFailure)
    /// WeChat has not said whether the secret is right.
    case secretUnchecked(FetchFailure)

    case storeUnavailable(StoreError)
    case diskUnavailable(StoreError)
    /// The change may be in force, or come into force, although it is not known to be both in the store and on disk.
    case unconfirmed(DirectoryChange)
}
