import Basics
import KeeperConfiguration
package import KeeperCore

/// The latest state of an app or client, an audit record, or a fact that ends or suspends something.
package struct RegistryEntry: Sendable, CustomReflectable {
    /// What an entry is about.
    package enum Name: Hashable, Codable, Sendable {
        private enum CodingKeys: String, CodingKey {
            case item, replacementKey, revokedClient, subscriber, session, callbackKeys, audit, suspension
            case expiry = "key"
        }

        case item(DirectoryItem)
        /// When a client's key, an `admin` permission or a pair of callback keys stops working.
        ///
        /// Each is identified by a hex-encoded SHA-256 digest, and may be defined in the file or through the API.
        case expiry(digest: String)
        /// A key that was issued without Redis, identified in the same way.
        case replacementKey(digest: String)
        /// A client that has been revoked.
        case revokedClient(String)
        /// A subscriber that has been removed.
        case subscriber(String, of: AppID)
        /// A console session that has logged out, or all sessions of one key. See `ConsoleSession`.
        case session(id: String)
        /// Callback keys that have been replaced, identified by their `CallbackKeyPair.digest`.
        case callbackKeys(digest: String)
        /// A record in the audit trail, which never changes.
        case audit(id: String)
        /// One suspension of a client, identified by the version of the entry that began it.
        case suspension(String, ofClient: String)
    }

    /// Orders entries that have the same name.
    package struct Version: Comparable, Codable, Sendable, CustomStringConvertible {
        /// The Unix time of the change in milliseconds, or more if the entry that it replaces has a higher counter.
        ///
        /// If two nodes change an entry independently, the later change therefore wins. See `ChangePlanner.isOffline`
        /// for the exception.
        let counter: Int
        /// A random number that breaks ties in the same way on every node.
        let id: UInt32

        package static func < (left: Version, right: Version) -> Bool {
            guard left.counter == right.counter else { return left.counter < right.counter }
            return left.id < right.id
        }

        /// The format used in `ETag` and `If-Match`.
        package var description: String { "\(counter)-\(id)" }
    }

    /// Identifies an entry, and says who made it.
    package struct Header: Codable, Sendable {
        package let name: Name
        package let version: Version
        /// The id of the client that made the change.
        package let author: String
        /// In Unix seconds.
        package let changedAt: Int
    }

    /// A key that the API has generated, or whose hash it was given.
    struct IssuedKey: Codable {
        /// Its SHA-256 in hexadecimal.
        let digest: String
        /// In Unix seconds.
        let createdAt: Int
        /// The id of the admin client that was given the key.
        let createdBy: String?
        /// When its client was added, in Unix seconds.
        ///
        /// See `Registry.origin(of:)`.
        var clientOrigin: Int?

        init(digest: [UInt8], at time: Int, by author: String) {
            self.digest = digest.hex
            createdAt = time
            createdBy = author
        }

        init(_ key: Secret, at time: Int, by author: String) {
            self.init(digest: Crypto.sha256(key.reveal().utf8), at: time, by: author)
        }
    }

    /// A key from a rotation without Redis.
    struct Replacement: Codable {
        let key: IssuedKey
        /// The digest of the client's last key that was issued with Redis.
        let replaces: String
        /// The digest of the admin key that requested the rotation.
        let issuer: String
    }

    /// The stored form of an entry.
    ///
    /// An app or a client without settings has been removed.
    ///
    /// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
    struct Stored: Codable {
        let header: Header
        /// For an app or a client, its settings as they would appear in the file.
        var settings: JSONValue?
        /// For a client, its keys, newest first.
        var keys: [IssuedKey]?
        /// For an app, the origins of its subscribers, by name.
        var origins: [String: Subscriber.Origin]?
        /// For a removed app, whether the configuration file went on defining it.
        var staysInFile: Bool?
        /// In Unix seconds: when keys or a session expire, the last origin that has ended, or when a suspension ended.
        var end: Int?
        /// For a key or a session, the id of its client.
        var owner: String?
        var replacement: Replacement?
        var callbackKeys: CallbackKeyPair?
        var record: HistoryEntry?
    }

    indirect enum Content {
        case app(App)
        case client(Client)
        case expiry(Int, owner: String?)
        case replacement(Replacement)
        /// Ends the clients or subscriptions with this name that began at or before the time.
        case originEnd(Int)
        /// Ends the sessions with this id that expire at or before the time.
        case sessionEnd(Int, owner: String?)
        case previousKeys(PreviousCallbackKeys)
        case audit(HistoryEntry)
        case suspension(isLifted: Bool)
        case removed
        /// The settings were written by a newer version and are not valid in this one.
        case unusable
    }

    package let header: Header
    let content: Content
    /// The entry's original encoding.
    ///
    /// We pass on these bytes unchanged, so that fields added by a later version are preserved.
    let json: [UInt8]
    /// See `RegistryDigest`.
    let hash: UInt64

    package var customMirror: Mirror { Mirror(self, children: ["header": header]) }

    init(_ stored: Stored) {
        self.init(stored, json: JSON.encode(stored))
    }

    /// Decodes an entry, or returns nil if its kind is unknown to this version.
    init?(json: [UInt8]) {
        guard let stored = try? JSON.decode(Stored.self, from: json) else { return nil }
        self.init(stored, json: json)
    }

    private init(_ stored: Stored, json: [UInt8]) {
        header = stored.header
        content = Self.content(of: stored) ?? .unusable
        self.json = json
        hash = RegistryDigest.hash(of: json)
    }

    /// The entry, decoded on every access.
    ///
    /// It is not cached, because only a change needs it and there may be thousands of entries.
    var stored: Stored {
        (try? JSON.decode(Stored.self, from: json)) ?? Stored(header: header)
    }

    var isRemoval: Bool {
        guard case .removed = content else { return false }
        return true
    }

    /// Whether this entry replaces another with the same name.
    ///
    /// The result is the same on every node. Of two entries that end something, the one that ends more always wins, so
    /// nothing can bring back a key, a client, a subscriber, a session or a suspension.
    func supersedes(_ other: RegistryEntry) -> Bool {
        switch (content, other.content) {
        case (.expiry(let end, _), .expiry(let otherEnd, _)):
            // `Registry.isVoid` needs the time of the first revocation.
            (end, header.version) < (otherEnd, other.header.version)
        case (.originEnd(let end), .originEnd(let otherEnd)),
            (.sessionEnd(let end, _), .sessionEnd(let otherEnd, _)):
            (end, header.version) > (otherEnd, other.header.version)
        case (.suspension(let isLifted), .suspension(let otherIsLifted)) where isLifted != otherIsLifted:
            isLifted
        default:
            header.version > other.header.version
        }
    }

    private static func content(of stored: Stored) -> Content? {
        switch stored.header.name {
        case .expiry:
            return stored.end.map { .expiry($0, owner: stored.owner) }
        case .replacementKey:
            return stored.replacement.map(Content.replacement)
        case .revokedClient, .subscriber:
            return stored.end.map(Content.originEnd)
        case .session:
            return stored.end.map { .sessionEnd($0, owner: stored.owner) }
        case .callbackKeys:
            guard let pair = stored.callbackKeys, let end = stored.end else { return nil }
            return .previousKeys(PreviousCallbackKeys(pair, end: end))
        case .audit:
            return stored.record.map(Content.audit)
        case .suspension:
            return .suspension(isLifted: stored.end != nil)
        case .item where stored.header.version.counter == .max:
            // No later version could remove it. A key needs no later version, because its earliest expiry wins.
            return .removed
        case .item(.app(let id)):
            guard let settings = stored.settings else { return .removed }
            guard var app = settings.app(id: id) else { return nil }
            for (index, subscriber) in app.subscribers.enumerated() {
                app.callback?.subscribers[index].origin = stored.origins?[subscriber.id.name]
            }
            return .app(app)
        case .item(.client(let id)):
            guard let settings = stored.settings else { return .removed }
            guard var client = settings.client(id: id) else { return nil }
            for key in stored.keys ?? [] {
                guard let digest = [UInt8](hex: key.digest) else { return nil }
                client.keys.append(Client.Key(digest: digest, createdAt: key.createdAt, createdBy: key.createdBy))
            }
            return .client(client)
        }
    }
}
