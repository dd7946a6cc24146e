import Basics
import KeeperConfiguration
import KeeperCore
import Testing

@testable import KeeperRegistry

/// Reads entries as released versions have stored them.
///
/// Never edit a sample.
@Suite struct EntryFormatTests {
    private var node: TestRegistry

    init() throws {
        node = try TestRegistry()
    }

    @Test mutating func `a replacement key is attached to its client`() throws {
        let new = Crypto.sha256("new".utf8).hex
        try merge(#"{"item":{"_0":{"client":{"_0":"shop"}}}}"#, #""settings":{"apps":"all"},"keys":[\#(key("aa"))]"#)
        try merge(
            #"{"replacementKey":{"digest":"\#(new)"}}"#,
            #""replacement":{"key":\#(key(new)),"replaces":"aa","issuer":"bb"}"#
        )

        #expect(node.accepts("new"))
    }

    @Test mutating func `a subscriber's end removes it`() throws {
        try node.make(.subscribe("wx1", #"{"id":"a","client":"filed"}"#))
        try merge(#"{"subscriber":{"_0":"a","of":"wx1"}}"#, #""end":\#(node.now)"#)

        #expect(node.destinations(of: "wx1") == [])
    }

    @Test mutating func `a session's end logs it out`() throws {
        let holder = try #require(node.directory.holder(ofKey: rootKey))
        try merge(#"{"session":{"id":"\#(Crypto.sha256("cookie".utf8).hex)"}}"#, #""end":9,"owner":"root""#)

        #expect(node.directory.hasEnded(ConsoleSession(cookie: "cookie", holder: holder, expiry: 9)))
    }

    @Test mutating func `previous callback keys are attached to their app`() throws {
        try node.make(.subscribe("wx1", ""))
        try merge(#"{"callbackKeys":{"digest":"aa"}}"#, #""end":9,"callbackKeys":{"app":"wx1","token":"old"}"#)

        #expect(node.previousTokens(of: "wx1") == ["old": 9])
    }

    @Test mutating func `a suspension holds until it has an end`() throws {
        let name = #"{"suspension":{"_0":"1000-7","ofClient":"filed"}}"#
        try merge(name, #""end":null"#)
        #expect(node.isSuspended("filed"))

        try merge(name, #""end":9"#)
        #expect(!node.isSuspended("filed"))
    }

    @Test mutating func `a client's last day is read in UTC`() throws {
        try merge(#"{"item":{"_0":{"client":{"_0":"shop"}}}}"#, #""settings":{"apps":"all","until":"1970-01-02"}"#)

        #expect(node.directory.client(id: "shop")?.expiry == 2 * 86_400)
    }

    @Test mutating func `a client's daily budget is read`() throws {
        let settings = #""settings":{"apps":"all","limits":{"daily-calls":"200"}}"#
        try merge(#"{"item":{"_0":{"client":{"_0":"shop"}}}}"#, settings)

        #expect(node.directory.client(id: "shop")?.limits.dailyCalls == 200)
    }

    @Test func `the digest of an entry is the same in every version`() {
        #expect(RegistryDigest.hash(of: Array("abc".utf8)) == 0xba78_16bf_8f01_cfea)
    }

    private func key(_ digest: String) -> String {
        #"{"digest":"\#(digest)","createdAt":1,"createdBy":"root"}"#
    }

    @Test mutating func `an audit record has its author and settings`() throws {
        try merge(
            #"{"audit":{"id":"aa"}}"#,
            #"""
            "record":{"address":"10.0.0.1","atMs":5,"client":"ops","node":"a",
            "event":{"changed":{"_0":{"addedClient":{"_0":"shop"}},"by":"ops"}},
            "settings":[{"name":"can","old":"read","new":"admin"},{"name":"key","secret":true}]}
            """#
        )

        let record = try #require(node.registry.auditRecords.first { $0.address == "10.0.0.1" })
        #expect(record.settings?.first == SettingChange(name: "can", old: "read", new: "admin"))
        #expect(record.settings?.last == SettingChange(name: "key", secret: true))
    }

    private mutating func merge(_ name: String, _ fields: String) throws {
        let header = #"{"name":\#(name),"version":{"counter":1000,"id":7},"author":"root","changedAt":1}"#
        node.merge([try #require(RegistryEntry(json: Array(#"{"header":\#(header),\#(fields)}"#.utf8)))])
    }
}
