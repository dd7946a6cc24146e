import Basics
import KeeperConfiguration
import KeeperCore
import Testing

@testable import KeeperRegistry

@Suite struct ImportTests {
    private let importShop = ChangeRequest(.importApp(AppID("wxshop")))
    private let callback = """
        callback: { token: { value: first }, mode: plain, subscribers: [
          { id: heir, url: "http://10.0.0.1/?key=1" }, { id: own, client: filed, token: { value: its-own } }] }
        """

    private func file(withShop settings: String) throws -> Configuration {
        try makeConfiguration(extraApps: "{ appid: wxshop, secret: { value: \(appSecret) }, \(settings) }")
    }

    private func fixture(withShop settings: String) throws -> TestRegistry {
        var fixture = try TestRegistry()
        fixture.registry.setFile(try file(withShop: settings))
        return fixture
    }

    @Test func `an imported app keeps its settings, and subscribers still inherit its keys`() throws {
        var fixture = try fixture(withShop: "api: classic, tickets: [jsapi], publish: [wechatpy], \(callback)")
        let before = fixture.directory.app(id: "wxshop")?.settings(withSecrets: true)

        try fixture.make(importShop)
        #expect(fixture.directory.app(id: "wxshop")?.settings(withSecrets: true) == before)

        try fixture.make(.putApp("wxshop", #"{"callback":{"token":"second"}}"#))
        #expect(fixture.directory.subscribers.map { $0.token.reveal() } == ["second", "its-own"])
    }

    @Test func `the file's entry stays ignored after an edit, a removal and a reload`() throws {
        var fixture = try fixture(withShop: "")
        try fixture.make(importShop)
        try fixture.make(.putApp("wxshop", #"{"name":"Shop"}"#))
        #expect(fixture.registry.newConflicts(with: try file(withShop: "")) == [])

        try fixture.make(.removeApp("wxshop"))
        fixture.registry.setFile(try file(withShop: ""))

        #expect(fixture.directory.app(id: "wxshop") == nil)
    }

    @Test(arguments: [
        "base-url: 'https://example.com'",
        "publish: [{ key: mine }]",
        "callback: { token: { value: abc }, mode: plain, subscribers: [{ id: a, url: 'http://203.0.113.5' }] }",
    ])
    func `an app with a file-only setting is not imported`(setting: String) throws {
        var fixture = try fixture(withShop: setting)

        #expect(fixture.outcome(of: importShop) == "fileOnlySettings")
    }
}
