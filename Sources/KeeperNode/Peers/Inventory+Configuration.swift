import Basics
import KeeperConfiguration
import KeeperCore
import KeeperStore

// Nodes of different versions compare the hashes of the texts in this file. If you reword one, they will report a
// difference for as long as an upgrade takes. A property of an app or a client that is not among the facts below is
// never compared, so a test counts the properties.

extension Inventory {
    /// Hashes what apps and clients do, whatever the order of the lists and wherever the secrets are kept.
    ///
    /// An app's `name` and `kind` are left out, since they are only labels.
    init(apps: [App], clients: [Client], keyring: Keyring) {
        var items: [Item: [Aspect: Fingerprint]] = [:]
        for app in apps {
            items[.app(app.id)] = [
                .secret: keyring.inventoryHash(of: [app.secret.reveal()]),
                .settings: keyring.inventoryHash(of: app.settingFacts),
            ]
        }
        for client in clients {
            items[.client(client.id)] = [
                .keys: keyring.inventoryHash(of: client.keyFacts),
                .rights: keyring.inventoryHash(of: client.rightFacts),
                .settings: keyring.inventoryHash(of: client.limitFacts),
            ]
        }

        let allHashes = items.flatMap { item, hashes in
            hashes.map { aspect, hash in "\(item.name) \(aspect.rawValue) \(hash)" }
        }
        self.init(items: items, digest: keyring.inventoryHash(of: allHashes))
    }
}

extension App {
    fileprivate var settingFacts: [String] {
        var facts = [
            "api \(tokenType.name)",
            "corpid \(corporation ?? "")",
            "base-url \(baseURL ?? "")",
            "drop-in \(takesSecretAsKey)",
        ]
        facts += tickets.map { "ticket \($0.rawValue)" }
        facts += jsDomains.map { "js-domain \($0)" }
        facts += mirrors.map(\.fact)
        if let callback {
            facts.append("callback \(callback.token.reveal()) \(callback.aesKey?.reveal() ?? "plain")")
            facts += callback.subscribers.map(\.fact)
        }
        return facts
    }
}

extension Subscriber {
    fileprivate var fact: String {
        let destination = url?.text ?? client ?? ""
        let keys = "\(token.reveal()) \(aesKey?.reveal() ?? "plain")"
        return "subscriber \(id.name) \(destination) \(replies.rawValue) \(keys) \(types.sorted())"
    }
}

extension MirrorKey {
    fileprivate var fact: String {
        switch content {
        case .token: "publish \(name) token"
        case .quotedToken: "publish \(name) quotedToken"
        case .end(let margin): "publish \(name) end(lessSeconds: \(margin))"
        }
    }
}

extension Client {
    fileprivate var keyFacts: [String] {
        keys.map { "\($0.digest.hex) until \($0.expiry ?? .max)" }
    }

    fileprivate var rightFacts: [String] {
        var facts = rights.map { "can \($0.rawValue)" }
        facts += apps?.map { "app \($0)" } ?? ["all apps"]
        facts += calls.map { "call \($0)" }
        facts += networks.map { "from \($0)" }
        return facts
    }

    fileprivate var limitFacts: [String] {
        ["reads \(limits.reads ?? .max)", "reports \(limits.reports)", "calls \(limits.calls ?? .max)"]
    }
}
