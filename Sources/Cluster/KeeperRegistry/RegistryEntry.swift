import Basics
import KeeperConfiguration
package import KeeperCore

/// The latest state of one app, one client or one key.
package struct RegistryEntry: Sendable, CustomReflectable {
    /// What an entry is about.
    package enum Name: Hashable, Codable, Sendable {
        case item(DirectoryItem)
        /// A key, identified by its hex-encoded SHA-256 digest.
        ///
        /// Its client may be defined in the file or through the API.
        case key(digest: String)
    }

    /// Orders entries that have the same name.
    package struct Version: Comparable, Codable, Sendable, CustomStringConvertible {
        /// Higher than the counter of the entry that it replaces, and at least the Unix time in milliseconds.
        ///
        /// If two nodes change an entry independently, the later change therefore wins.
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

    /// A key that the API has generated.
    struct IssuedKey: Codable {
        /// Its SHA-256 in hexadecimal.
        let digest: String
        /// In Unix seconds.
        let createdAt: Int
        /// The id of the admin client that was given the key.
        let createdBy: String?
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
        /// For a key, its expiry time in Unix seconds.
        var end: Int?
        /// For a key, the id of its client.
        var owner: String?
    }

    indirect enum Content {
        case app(App)
        case client(Client)
        case keyEnd(Int, owner: String?)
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
    /// The result is the same on every node. For a key, the earlier expiry always wins, so nothing can extend a
    /// key's lifetime.
    func supersedes(_ other: RegistryEntry) -> Bool {
        if case .keyEnd(let end, _) = content, case .keyEnd(let otherEnd, _) = other.content, end != otherEnd {
            return end < otherEnd
        }
        return header.version > other.header.version
    }

    private static func content(of stored: Stored) -> Content? {
        switch stored.header.name {
        case .key:
            return stored.end.map { .keyEnd($0, owner: stored.owner) }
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
