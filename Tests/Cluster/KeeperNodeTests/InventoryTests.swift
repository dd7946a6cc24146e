import Basics
import KeeperConfiguration
import KeeperCore
import Testing

@testable import KeeperNode
@testable import NodeFixtures

@Suite struct InventoryTests {
    /// These hashes are compared across wxkeeper versions, so an unused setting must not affect them.
    @Test func `settings are hashed in a fixed format, sorted and without labels`() {
        let app = makeApp(tickets: [.card, .jsapi], mirror: "a")

        let inventory = Inventory(apps: [app], clients: [])

        let text = #"{api:"stable",appid:"wxshop",publish:[{key:"a"}],tickets:["jsapi","wx_card"]}"#
        #expect(inventory.items[.app(shop)]?[.settings] == Fingerprint(hashing: text))
    }

    @Test func `a secret that the API hides still changes the digest`() {
        let digests = ["one", "two"].map { token in
            var app = makeApp()
            app.callback = CallbackSettings(token: Secret(token), aesKey: nil)
            return Inventory(apps: [app], clients: []).digest
        }

        #expect(digests[0] != digests[1])
    }
}
