import Basics
import KeeperCore
import Testing

@testable import KeeperNode

@Suite struct InventoryTests {
    /// Nodes of different versions compare these hashes, so renaming a case in Swift must not change them.
    @Test func mirrorsAreHashedInFixedWords() {
        let secret = ClusterSecret(Secret("cluster-secret"), cluster: "prod")
        var app = makeApp()
        app.mirrors = [MirrorKey("a", .token), MirrorKey("b", .quotedToken), MirrorKey("c", .end(lessSeconds: 120))]

        let inventory = Inventory(apps: [app], clients: [], secret: secret)

        let facts = [
            "api stable", "corpid ", "base-url ", "drop-in false",
            "publish a token", "publish b quotedToken", "publish c end(lessSeconds: 120)",
        ]
        #expect(inventory.items[.app(shop)]?[.settings] == secret.inventoryHash(of: facts))
    }
}
