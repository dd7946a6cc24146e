import KeeperConfiguration
import KeeperCore
import Testing

@testable import KeeperRegistry

/// The chat of the team `shop` lists the WeCom app `hr`, and must not hear of a later app with that name.
@Suite struct TeamChatTests {
    private var node: TestRegistry

    init() throws {
        node = try TestRegistry()
        node.registry.setFile(try Self.file())
    }

    @Test mutating func `a chat may list a name before its first app is added`() throws {
        #expect(node.outcome(of: try weCom("wwfirst")) == "accepted")
    }

    @Test(arguments: [true, false])
    mutating func `a name that a chat lists is not reused`(isRemoved: Bool) throws {
        try node.make(weCom("wwfirst"))
        if isRemoved {
            try node.make(.removeApp("hr"))
        }

        #expect(node.outcome(of: try weCom("wwsecond")) == "nameInUse")
    }

    @Test mutating func `the name is free once the chat no longer lists it`() throws {
        try node.make(weCom("wwfirst"))
        try node.make(.removeApp("hr"))

        node.registry.setFile(try Self.file(listing: "wxfile"))

        #expect(node.outcome(of: try weCom("wwsecond")) == "accepted")
    }

    @Test mutating func `the same app keeps its chat`() throws {
        try node.make(weCom("wwfirst"))
        try node.make(.removeApp("hr"))
        var addition = try weCom("wwfirst")
        addition.isSameApp = true

        #expect(node.outcome(of: addition) == "accepted")
    }

    @Test(arguments: [
        ("wwsecond", "hr", "shop", ["shop"]),
        ("wwfirst", "hr", "shop", nil),
        ("wwsecond", "wxfile", "shop", nil),
        ("wwsecond", "hr", "next", nil),
    ])
    mutating func `a reload is rejected only if the same robot would hear of another corporation`(
        corporation: String,
        listed: String,
        robot: String,
        teams: [String]?
    ) throws {
        node.registry.setFile(try Self.file(corporation: "wwfirst"))
        let next = try Self.file(corporation: corporation, listing: listed, robot: robot)
        let state = Registrar.State(registry: node.registry)

        #expect(state.reusedName(in: next, backlogs: [])?.teams == teams)
    }

    private func weCom(_ corporation: String) throws -> ChangeRequest {
        try .putApp("hr", #"{"kind":"wecom","corpid":"\#(corporation)","secret":"\#(appSecret)"}"#)
    }

    private static func file(
        corporation: String? = nil,
        listing app: String = "hr",
        robot: String = "shop"
    ) throws -> Configuration {
        let hr = corporation.map { "{ appid: hr, kind: wecom, corpid: \($0), secret: { value: \(appSecret) } }" }
        let team = "{ name: shop, apps: [\(app)], webhook: { value: 'https://robot.example/\(robot)' } }"
        let alarms = "alarms: { webhook: { value: 'https://robot.example/main' }, teams: [\(team)] }"
        return try makeConfiguration(extraApps: hr ?? "", alarms: alarms)
    }
}
