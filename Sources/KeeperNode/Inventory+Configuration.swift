import Basics
import KeeperConfiguration
import KeeperCore

extension Inventory {
    /// Hashes what apps and clients do, whatever the order of the lists and wherever the secrets are kept.
    ///
    /// An app's `name` is left out, since it is only a label.
    init(apps: [App], clients: [Client], secret: ClusterSecret) {
        let key = secret.key(for: "inventory")
        func hash(_ lines: [String]) -> Fingerprint {
            Fingerprint(Crypto.hmac(lines.sorted().joined(separator: "\n").utf8, key: key).prefix(8).hex)
        }

        var items: [Item: [Aspect: Fingerprint]] = [:]
        for app in apps {
            items[.app(app.id)] = [.secret: hash([app.secret.reveal()]), .settings: hash(app.settingLines)]
        }
        for client in clients {
            items[.client(client.id)] = [
                .keys: hash(client.keyLines), .rights: hash(client.rightLines), .settings: hash(client.limitLines),
            ]
        }
        let lines = items.flatMap { item, hashes in hashes.map { "\(item.name) \($0.key.rawValue) \($0.value)" } }
        self.init(items: items, digest: hash(lines))
    }
}

extension App {
    fileprivate var settingLines: [String] {
        var lines = ["api \(tokenType.name)", "corpid \(corporation ?? "")", "base-url \(baseURL ?? "")"]
        lines.append("drop-in \(takesSecretAsKey)")
        lines += tickets.map { "ticket \($0.rawValue)" }
        lines += jsDomains.map { "js-domain \($0)" }
        lines += mirrors.map { "publish \($0.name) \($0.content)" }
        return lines
    }
}

extension Client {
    fileprivate var keyLines: [String] { keys.map { "\($0.digest.hex) until \($0.expiry ?? .max)" } }

    fileprivate var rightLines: [String] {
        var lines = rights.map { "can \($0.rawValue)" }
        lines += apps?.map { "app \($0)" } ?? ["all apps"]
        lines += calls.map { "call \($0)" }
        lines += networks.map { "from \($0)" }
        return lines
    }

    fileprivate var limitLines: [String] {
        ["reads \(limits.reads ?? .max)", "reports \(limits.reports)", "calls \(limits.calls ?? .max)"]
    }
}
