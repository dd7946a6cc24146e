import Basics
import KeeperConfiguration
import KeeperCore
import Storage
import Testing

@testable import KeeperNode
@testable import NodeFixtures

@Suite struct InventoryTests {
    /// Nodes of different versions compare these hashes, so renaming a case in Swift must not change them.
    @Test func `mirrors are hashed with stable names`() {
        let keyring = Keyring(Secret("cluster-secret"))
        var app = makeApp()
        app.mirrors = [MirrorKey("a", .token), MirrorKey("b", .quotedToken), MirrorKey("c", .end(lessSeconds: 120))]

        let inventory = Inventory(apps: [app], clients: [], keyring: keyring)

        let facts = [
            "api stable", "corpid ", "base-url ", "drop-in false",
            "publish a token", "publish b quotedToken", "publish c end(lessSeconds: 120)",
        ]
        #expect(inventory.items[.app(shop)]?[.settings] == keyring.inventoryHash(of: facts))
    }

    /// If this fails, add the new property to the facts in `Inventory+Configuration.swift`, and then count it here.
    @Test func `the inventory covers every property of an app and a client`() {
        let client = Client(defaultKey: Secret("key"))

        #expect(Mirror(reflecting: makeApp()).children.count == 12)
        #expect(Mirror(reflecting: client).children.count == 7)
        #expect(Mirror(reflecting: client.limits).children.count == 3)
    }
}
