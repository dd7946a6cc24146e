import Basics
import KeeperConfiguration
import KeeperCore
import Storage

extension Inventory {
    /// Hashes the settings of apps and clients, regardless of the order of lists and of where secrets are stored.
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
                .permissions: keyring.inventoryHash(of: client.permissionFacts),
                .settings: keyring.inventoryHash(of: client.limitFacts),
            ]
        }

        let allHashes = items.flatMap { item, hashes in
            hashes.map { aspect, hash in "\(item.name) \(aspect.rawValue) \(hash)" }
        }
        self.init(items: items, digest: keyring.inventoryHash(of: allHashes))
    }
}
