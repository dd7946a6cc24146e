import Basics
import KeeperConfiguration
import KeeperCore

extension Inventory {
    /// Hashes the settings of apps and clients, regardless of the order of lists and of where secrets are stored.
    ///
    /// An app's `name` and `kind` are left out, since they are only labels.
    init(apps: [App], clients: [Client], secret: ClusterSecret) {
        var items: [Item: [Aspect: Fingerprint]] = [:]
        for app in apps {
            items[.app(app.id)] = [
                .secret: secret.inventoryHash(of: [app.secret.reveal()]),
                .settings: secret.inventoryHash(of: app.settingFacts),
            ]
        }
        for client in clients {
            items[.client(client.id)] = [
                .keys: secret.inventoryHash(of: client.keyFacts),
                .rights: secret.inventoryHash(of: client.rightFacts),
                .settings: secret.inventoryHash(of: client.limitFacts),
            ]
        }

        let allHashes = items.flatMap { item, hashes in
            hashes.map { aspect, hash in "\(item.name) \(aspect.rawValue) \(hash)" }
        }
        self.init(items: items, digest: secret.inventoryHash(of: allHashes))
    }
}
