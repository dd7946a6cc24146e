import Basics
import KeeperConfiguration
import KeeperCore
import Testing

@testable import KeeperNode
@testable import NodeFixtures

@Suite struct InventoryTests {
    /// The digest is compared across wxkeeper versions, so an unused setting must not affect it.
    @Test func `settings are hashed in a fixed format, sorted and without labels`() throws {
        var app = makeApp(tickets: [.card, .jsapi], mirror: "a")
        app.secret = Secret("s")

        let text = #"{api:"stable",appid:"wxshop",publish:[{key:"a"}],secret:"s",tickets:["jsapi","wx_card"]}"#
        #expect(try digest(of: app) == Fingerprint(hashing: text))
    }

    @Test func `a secret that the API hides still changes the digest`() throws {
        let digests = try ["one", "two"].map { token in
            var app = makeApp()
            app.callback = CallbackSettings(token: Secret(token), aesKey: nil)
            return try digest(of: app)
        }

        #expect(digests[0] != digests[1])
    }

    private func digest(of app: App) throws -> Fingerprint {
        var configuration = try Configuration(yaml: "apps: []")
        configuration.apps = [app]
        return configuration.inventoryDigest
    }
}
