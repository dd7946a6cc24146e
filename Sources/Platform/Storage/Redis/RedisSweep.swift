import Basics
package import KeeperCore
import RedisClient
import Synchronization

/// One pass over hashes, lists and sorted sets in Redis, which re-encrypts the values that need a secondary secret.
///
/// Each command handles about 16 values, so the lease is never held up. Each replacement is a compare-and-set that
/// keeps the value's length and position, so it is safe next to any other writer and leaves the budgets correct.
/// A value that no secret decrypts is left alone.
package final class RedisSweep: Sendable {
    package struct Entry: Sendable {
        /// The field, if the key is a hash.
        package let name: String
        package let value: String
    }

    private static let script = LuaScript(PackageResources.sweep_lua)
    private static let timeout = Duration.seconds(3)
    /// A scan begins and ends with this cursor.
    private static let endCursor = "0"
    /// Bounds a scan of a key that another program has filled.
    private static let maxPages = 1_000_000
    private static let maxCollectedBytes = 32 << 20

    private let connection: FeatureConnection
    private let hasFoundAny = Atomic(false)

    package init(on connection: FeatureConnection) {
        self.connection = connection
    }

    /// Whether nothing has needed a secondary secret.
    ///
    /// A replacement can lose a race, so the work is finished only after a whole sweep has stayed clean.
    package var isClean: Bool { !hasFoundAny.load(ordering: .relaxed) }

    /// Re-encrypts a key's values.
    ///
    /// The ciphertext is a value's last word, in Base64.
    ///
    /// - Parameter context: Returns the encryption context for an `Entry.name`.
    package func reencrypt(_ key: String, with keyring: Keyring, context: (String) -> String) async throws(StoreError) {
        try await scan(key) { page throws(StoreError) in
            try await reencrypt(page, of: key, with: keyring, context: context)
        }
    }

    /// Re-encrypts a few entries that were read from `key`.
    package func reencrypt(
        _ entries: [Entry],
        of key: String,
        with keyring: Keyring,
        context: (String) -> String
    ) async throws(StoreError) {
        var arguments: [String] = []
        for entry in entries {
            var words = entry.value.utf8.split(separator: UInt8(ascii: " ")).map { String(utf8: $0) }
            guard let old = words.popLast() else { continue }
            guard let new = keyring.reencrypted(base64: old, context: context(entry.name)) else { continue }
            arguments += [entry.name, entry.value, (words + [new]).joined(separator: " ")]
        }
        guard !arguments.isEmpty else { return }

        hasFoundAny.store(true, ordering: .relaxed)
        _ = try await run(["replace"] + arguments, on: key)
    }

    /// Reads a whole key, and throws if it has more than 32 MB.
    package func entries(of key: String) async throws(StoreError) -> [Entry] {
        var entries: [Entry] = []
        var byteCount = 0
        try await scan(key) { page throws(StoreError) in
            entries += page
            byteCount += page.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count }
            guard byteCount <= Self.maxCollectedBytes else { throw .rejected(.redis(.unexpectedReply)) }
        }
        return entries
    }

    private func scan(_ key: String, visit: ([Entry]) async throws(StoreError) -> Void) async throws(StoreError) {
        var cursor = Self.endCursor
        for _ in 1...Self.maxPages {
            let reply = try await run(["read", cursor], on: key)
            try await visit(reply[1].elements.map { Entry(name: $0[0].text, value: $0[1].text) })
            cursor = reply[0].text
            if cursor == Self.endCursor { return }
        }
        throw .timedOut
    }

    private func run(_ arguments: [String], on key: String) async throws(StoreError) -> RedisReply {
        guard !Task.isCancelled else { throw .closed }
        return try await connection.run(Self.script, keys: [key], arguments: arguments, before: .now + Self.timeout)
    }
}
