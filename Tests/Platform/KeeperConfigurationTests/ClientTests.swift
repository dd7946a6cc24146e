import Basics
import KeeperConfiguration
import KeeperCore
import Testing

/// A client may do only what is listed.
@Suite struct ClientTests {
    private let otherDigest = Crypto.sha256("other".utf8)
    private let bot: Client

    init() throws {
        let yaml = """
            clients:
              - id: bot
                keys: [{ env: S, until: 1970-01-02 }, { sha256: \(otherDigest.hex) }]
                apps: [wx1]
                can: [call]
                calls: [/cgi-bin/message/]
                from: [10.1.0.0/16]
                limits: { calls: 5/s }
            """
        bot = try read(yaml).clients[0]
    }

    @Test func aKeyIsKeptAsItsDigest() {
        #expect(bot.keys.map(\.digest) == [Crypto.sha256(secret.utf8), otherDigest])
    }

    @Test func aKeyExpiresAtTheEndOfItsLastDay() {
        #expect(bot.keys.map(\.expiry) == [172_800, nil])
    }

    @Test func aClientUsesOnlyItsApps() {
        #expect(bot.mayUse(AppID("wx1")))
        #expect(!bot.mayUse(AppID("wx2")))
    }

    @Test func listedRightsReplaceTheDefaultOnes() {
        #expect(!bot.can(.read))
    }

    @Test func aClientCallsOnlyItsPaths() {
        #expect(bot.mayCall(path: "/cgi-bin/message/send"))
        #expect(!bot.mayCall(path: "/cgi-bin/menu/create"))
    }

    @Test func aClientConnectsOnlyFromItsNetworks() {
        #expect(bot.mayConnect(from: IPAddress("10.1.2.3")))
        #expect(!bot.mayConnect(from: IPAddress("10.2.0.1")))
        #expect(!bot.mayConnect(from: nil))
    }

    @Test func aLimitAppliesOnlyToItsOwnKindOfRequest() {
        #expect(bot.limits.calls == 5)
        #expect(bot.limits.reads == nil)
    }
}
