import Basics
import KeeperConfiguration
import KeeperCore

extension Inventory {
    private static let labelKeys = ["name", "kind"]
    private static let permissionKeys = ["can", "apps", "calls", "from"]

    /// Hashes the app and client settings.
    ///
    /// List order and where secrets are stored do not affect the result. An app's `name` and `kind` are left out, since
    /// they are only labels.
    init(apps: [App], clients: [Client]) {
        func hash(_ settings: [String: JSONValue]) -> Fingerprint {
            Fingerprint(hashing: JSONValue.mapping(settings).canonicalText)
        }

        var items: [Item: [Aspect: Fingerprint]] = [:]
        for app in apps {
            let settings = app.settings(withSecrets: true).members.filter { !Self.labelKeys.contains($0.key) }
            items[.app(app.id)] = [
                .secret: Fingerprint(hashing: app.secret?.reveal() ?? ""),
                .settings: hash(settings.filter { $0.key != "secret" }),
            ]
        }
        for client in clients {
            let settings = client.settings.members
            let keys = client.keys.map { "\($0.digest.hex) until \($0.expiry ?? .max)" }
            items[.client(client.id)] = [
                .keys: Fingerprint(unordered: keys),
                .permissions: hash(settings.filter { Self.permissionKeys.contains($0.key) }),
                .settings: hash(settings.filter { !Self.permissionKeys.contains($0.key) }),
            ]
        }

        let allHashes = items.flatMap { item, hashes in
            hashes.map { aspect, hash in "\(item.name) \(aspect.rawValue) \(hash)" }
        }
        self.init(items: items, digest: Fingerprint(unordered: allHashes))
    }
}

extension Fingerprint {
    fileprivate init(unordered values: [String]) {
        self.init(hashing: values.sorted().joined(separator: "\n"))
    }
}

extension JSONValue {
    /// The value with its keys and lists sorted.
    ///
    /// Nodes running different versions compare hashes of this text, so its format must not change.
    fileprivate var canonicalText: String {
        switch self {
        case .null:
            return "null"
        case .text(let text):
            return JSON.quoted(text)
        case .list(let items):
            return "[\(items.map(\.canonicalText).sorted().joined(separator: ","))]"
        case .mapping(let members):
            let pairs = members.map { "\($0.key):\($0.value.canonicalText)" }
            return "{\(pairs.sorted().joined(separator: ","))}"
        }
    }
}
