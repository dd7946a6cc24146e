import Basics
import KeeperConfiguration
import KeeperCore
import Testing

@testable import KeeperRegistry

/// Stops a client without ending its keys: by a suspension, or by its `until` date.
@Suite struct SuspensionTests {
    private static let admin = #"{"can":["admin"]}"#
    private static let contractor = #"{"can":["admin"],"until":"2027-01-31"}"#

    private var node: TestRegistry

    init() throws {
        node = try TestRegistry()
    }

    @Test mutating func `a suspension needs no Redis, and holds whichever definition wins`() throws {
        try node.make(.putClient("shop"))
        var isolated = node.cutOff()
        #expect(try isolated.make(.suspend("shop")).effect == .onlyRemovesAccess)
        node.now += 60
        try node.make(.putClient("shop", #"{"apps":[]}"#))
        try node.make(.rotate("shop"))

        node.pull(from: isolated)

        #expect(node.directory.client(id: "shop")?.settings.members["suspended"] == .text("true"))
    }

    @Test mutating func `a suspension outlasts a resume that its node has missed, even on a slow clock`() throws {
        try node.make(.suspend("filed"))
        var isolated = node.cutOff()
        node.now += 3600
        try node.make(.resume("filed"))
        try isolated.make(.suspend("filed"))

        node.pull(from: isolated)

        #expect(node.isSuspended("filed"))
    }

    @Test mutating func `a resume needs Redis, and is not undone when the suspension arrives again`() throws {
        let suspension = try node.make(.suspend("filed"))
        node.now -= 3600
        #expect(try node.make(.resume("filed")).effect == .keepsAccess)

        node.merge(suspension.entries)

        #expect(!node.isSuspended("filed"))
    }

    @Test mutating func `repeating a suspension or a resume is idle`() throws {
        let requests: [ChangeRequest] = [.resume("filed"), .suspend("filed"), .suspend("filed"), .resume("filed")]

        #expect(try requests.map { try node.make($0).isIdle } == [true, false, true, false])
    }

    @Test mutating func `a new client does not inherit the suspension of a revoked one`() throws {
        for request in [try .putClient("shop"), .suspend("shop"), .revoke("shop"), try .putClient("shop")]
            as [ChangeRequest]
        {
            try node.make(request)
        }

        #expect(!node.isSuspended("shop"))
    }

    @Test mutating func `a PUT may repeat whether a client is suspended, but not change it`() throws {
        try node.make(.putClient("shop"))

        #expect(node.errors(in: try .putClient("shop", #"{"suspended":true}"#)).map(\.keyPath) == ["suspended"])
        #expect(try node.make(.putClient("shop", #"{"suspended":false}"#)).isIdle)
    }

    @Test mutating func `an admin that is suspended or has expired can change nothing`() throws {
        let suspended = try node.makeKey(.putClient("ops", Self.admin))
        let expired = try node.makeKey(.putClient("guest", #"{"can":["admin"],"until":"2020-01-01"}"#))
        try node.make(.suspend("ops"))

        #expect(node.outcome(of: .resume("ops").by("ops", key: suspended)) == "authorRevoked")
        #expect(node.outcome(of: .resume("ops").by("guest", key: expired)) == "authorRevoked")
    }

    @Test mutating func `the last admin that will keep working is neither suspended nor given a last day`() throws {
        let key = try node.makeKey(.putClient("ops", Self.admin))
        try node.make(.putClient("guest", Self.contractor))
        try node.make(.suspend("root"))

        for request in [.suspend("ops"), .revoke("ops"), try .putClient("ops", Self.contractor)] as [ChangeRequest] {
            #expect(node.outcome(of: request.by("ops", key: key)) == "lastAdmin")
        }
    }

    @Test mutating func `only an earlier last day removes access`() throws {
        try node.make(.putClient("shop"))
        let days = [#""2027-01-31""#, #""2027-02-01""#, #""2027-01-30""#, "null"]

        let effects = try days.map { try node.make(.putClient("shop", #"{"until":\#($0)}"#)).effect }

        #expect(effects == [.removesAccess, .keepsAccess, .removesAccess, .keepsAccess])
    }

    @Test mutating func `the addresses of a client that is suspended or has expired allow no keyless calls`() throws {
        let address = try #require(IPAddress("192.0.2.1"))
        try node.make(.putClient("shop", #"{"apps":"all","can":["login"],"from":["192.0.2.1"]}"#))
        #expect(node.directory.hasClient(at: address, with: .login))

        try node.make(.suspend("shop"))
        #expect(!node.directory.hasClient(at: address, with: .login))

        try node.make(.resume("shop"))
        try node.make(.putClient("shop", #"{"until":"2020-01-01"}"#))
        #expect(!node.directory.hasClient(at: address, with: .login))
    }
}
