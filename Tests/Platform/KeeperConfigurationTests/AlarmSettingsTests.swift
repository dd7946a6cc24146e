import Basics
import KeeperConfiguration
import KeeperCore
import Localization
import Testing

@Suite struct AlarmSettingsTests {
    private static let robot = "webhook: { value: 'https://h/hook/robot-key' }"
    private static let team = "name: shop, apps: [wx1], \(robot)"

    @Test func `a team takes the main chat's format and language, but not its secret or mentions`() throws {
        let main = "format: dingtalk, language: en, secret: { value: s }, mention: all"

        let chat = try #require(try read(alarms("\(main), teams: [{ \(Self.team) }]")).alarms?.teams.first).chat

        #expect(chat.format == .dingtalk)
        #expect(chat.language == .english)
        #expect(chat.secret == nil)
        #expect(chat.mentions == [])
    }

    @Test func `a team may have another kind of robot, and its own mentions`() throws {
        let yaml = alarms("teams: [{ \(Self.team), format: feishu, mention: [ou_1] }]")

        let chat = try #require(try read(yaml).alarms?.teams.first).chat

        #expect(chat.language == .chinese)
        #expect(chat.mentions == [.user("ou_1")])
    }

    @Test(arguments: [
        ("wecom", "ALL", ChatSettings.Mention.everyone),
        ("feishu", "All", .everyone),
        ("wecom", "138-0013-8000", .mobile("13800138000")),
        ("dingtalk", "138 0013 8000", .mobile("13800138000")),
        ("dingtalk", "+852-61234567", .mobile("+852-61234567")),
        ("wecom", "10001-000123", .user("10001-000123")),
    ])
    func `a mention is read as people write it`(format: String, text: String, mention: ChatSettings.Mention) throws {
        let settings = try read(alarms("format: \(format), mention: [\(text)]")).alarms

        #expect(settings?.main.mentions == [mention])
    }

    @Test(arguments: [
        ("mention: all", "alarms.mention", "format: wecom | dingtalk | feishu"),
        ("format: wecom, mention: ['@all']", "alarms.mention[0]", "a userid, or all"),
        ("format: dingtalk, mention: ['a b']", "alarms.mention[0]", "a mobile number"),
        ("format: feishu, mention: [13800138000]", "alarms.mention[0]", "starts with ou_"),
        (#"format: feishu, mention: ['ou_1"><at']"#, "alarms.mention[0]", "starts with ou_"),
        ("teams: [{ name: shop, \(robot) }]", "alarms.teams[0].apps", "a list of 1 to"),
        ("teams: [{ name: shop, apps: all, \(robot) }]", "alarms.teams[0].apps", "a list of 1 to"),
        ("teams: [{ name: shop, apps: [wx1] }]", "alarms.teams[0].webhook", "file"),
        ("teams: [{ \(team) }, { \(team) }]", "alarms.teams[1].name", "alarms.teams[0].name"),
    ])
    func `an error says where it is and what is allowed`(settings: String, keyPath: String, text: String) {
        let problems = errors(alarms(settings))

        expectOne(problems, containing: text)
        #expect(problems.first?.keyPath == keyPath)
    }

    @Test func `an unknown app of a team is a warning`() throws {
        let warnings = try read(alarms("teams: [{ name: shop, apps: [wx1, wx2], \(Self.robot) }]")).warnings

        expectOne(warnings, containing: "alarms.teams[0].apps[1]")
    }

    private func alarms(_ settings: String) -> String {
        "alarms: { \(Self.robot), \(settings) }"
    }
}
