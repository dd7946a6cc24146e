import Basics
import KeeperCore
import Testing

@testable import WeChatSimulator

let apps = [
    SimulatedApp(id: "shop", secret: "s"), SimulatedApp(id: "desk", secret: "d", corporation: "corp"),
    SimulatedApp(id: "door", secret: "o", corporation: "corp"),
]
let classicPath = "/cgi-bin/token?grant_type=client_credential&appid=shop&secret=s"

func fields(of json: String) -> [String: String] {
    Dictionary(uniqueKeysWithValues: (JSON.fields(json.utf8) ?? []).map { ($0.name, $0.value) })
}

final class SimulatedWeChatTests {
    var wechat = SimulatedWeChat(lifetime: .seconds(7200), overlap: .seconds(300), seed: 1)
    /// In seconds.
    var now = 0.0

    init() { for app in apps { wechat.put(app) } }

    @Test func aClassicTokenSurvivesOneSuccessorForFiveMinutesButNotTwo() {
        let (first, second, third) = (classic(), classic(), classic())
        now = 299
        #expect([first, second, third].map(probe) == ["40001", "0", "0"])
        now = 300
        #expect(probe(second) == "40001")
        now = 7200
        #expect(probe(third) == "42001")
    }

    @Test func aStableTokenChangesOnlyInItsLastFiveMinutes() {
        let first = stable()["access_token"]
        _ = (classic(), classic())
        now = 6899
        #expect(stable() == ["access_token": first ?? "", "expires_in": "301"])
        now = 6900
        #expect(stable()["expires_in"] == "7200")
        #expect(probe(first) == "0")
    }

    @Test func forcingWorksEveryThirtySecondsAndTwentyTimesADay() {
        for _ in 1...20 {
            #expect(stable(force: true)["expires_in"] == "7200")
            now += 29
            #expect(stable(force: true)["expires_in"] == "7171")
            now += 1
        }
        #expect(stable(force: true)["errcode"] == "45009")
        now = 86_400
        #expect(stable(force: true)["errcode"] == nil)
    }

    @Test func aTicketClaimsItsFullLifeEveryTime() {
        func ticket() -> [String: String] { call("/cgi-bin/ticket/getticket?type=jsapi&access_token=" + classic()) }
        let first = ticket()
        now = 7199
        #expect(first["expires_in"] == "7200" && ticket() == first)
        now = 7200
        #expect(ticket()["ticket"] != first["ticket"])
    }

    @Test func weComAppsHaveTheirOwnTokensAndShareTheCorporationsTicket() {
        let tokens = ["d", "o", "d"].map(weCom)
        #expect(Set(tokens).count == 2)
        #expect(Set(tokens.compactMap { call("/cgi-bin/get_jsapi_ticket?access_token=\($0)")["ticket"] }).count == 1)
        #expect(Set(tokens.map { call("/cgi-bin/ticket/get?type=agent_config&access_token=\($0)") }).count == 2)
        _ = wechat.revoke(apps[1], on: [.wecom])
        #expect(tokens.map(probe) == ["40014", "0", "40014"])
    }

    @Test(arguments: [
        ("token", "41002"), ("token?appid=x", "40013"), ("token?appid=shop", "40002"), ("stable_token", "43002"),
        ("token?appid=shop&grant_type=client_credential", "41004"), ("gettoken?corpid=corp&corpsecret=x", "40001"),
        ("token?appid=shop&grant_type=client_credential&secret=x", "40125"), ("menu/get", "41001"),
    ])
    func mistakesGetWeChatsErrcodes(path: String, errcode: String) {
        #expect(call("/cgi-bin/" + path)["errcode"] == errcode)
    }

    @Test func anUnlistedAddressIsRefusedAndNamed() {
        let token = classic()
        for var app in apps {
            app.allowList = ["10.0.0.0/8"]
            wechat.put(app)
        }
        #expect(call(classicPath)["errmsg"]?.hasPrefix("invalid ip 127.0.0.1 ") == true)
        #expect([token, weCom("d")].map(probe) == ["40164", "60020"])
    }

    @Test func onlyAcceptedMessagesAreCounted() {
        for token in [classic(), weCom("d"), "dead"] {
            _ = call("/cgi-bin/message/send?access_token=" + token, #"{"text":{"content":"你好"}}"#)
        }
        #expect(wechat.messages == ["你好": 2])
    }

    @Test func anAbandonedRotationOverlapsOthersUntilItTakesEffect() {
        let request = SimulatedRequest("GET", classicPath)
        let slow = wechat.arrive(request, at: .origin)
        wechat.finish(slow.sequence, as: .abandoned, at: .seconds(1))
        now = 2
        _ = (classic(), stable(), classic())
        now = 3
        _ = wechat.process(request, as: slow, at: .seconds(now))
        _ = classic()
        #expect(wechat.log.calls.overlaps.map { [$0.first.sequence, $0.second.sequence] } == [[1, 2], [1, 4]])
    }

    @Test func aRotationIsNeedlessOnlyIfTheTokenWasYoungAndAlive() {
        _ = (classic(), classic(), wechat.revoke(apps[0], on: [.classic]), classic())
        now = 3000
        _ = classic()
        #expect(wechat.log.calls.map(\.isNeedless) == [false, true, false, false])
    }

    @Test func aFaultStrikesOnlyMatchingCallsAndOnlySoOften() {
        _ = wechat.faults.arm(SimulatedFault(.error(1), app: "desk"))
        _ = wechat.faults.arm(SimulatedFault(.error(2), node: "b"))
        _ = wechat.faults.arm(SimulatedFault(.error(-1), endpoint: .token, times: 2))
        _ = (stable(), classic(), classic(), classic())
        #expect(wechat.log.calls.map(\.errcode) == [nil, -1, -1, nil])
    }

    @Test func aCodeIsGoodOnceForFiveMinutesAndOneApp() {
        let codes = ["shop", "shop", "other"].map { wechat.issueCode(for: $0, openid: "u", at: .origin) }
        #expect([codes[0], codes[0], codes[2], ""].map(logIn) == ["0", "40163", "40029", "41008"])
        #expect(wechat.users.repeatedCodes == [codes[0]])
        now = 300
        #expect(logIn(codes[1]) == "42003")
    }

    @Test(arguments: [true, false]) func theAllowListMayOrMayNotGuardLogins(isGuarded: Bool) {
        var app = SimulatedApp(id: "shop", secret: "s", allowList: ["10.0.0.1"])
        app.allowListGuardsLogin = isGuarded
        wechat.put(app)
        #expect(logIn(wechat.issueCode(for: "shop", openid: "u", at: .origin)) == (isGuarded ? "40164" : "0"))
    }

    @Test func aUsersTokenIsNoAppsTokenAndCanBeRenewed() {
        let code = wechat.issueCode(for: "shop", openid: "u", at: .origin)
        let grant = call("/sns/oauth2/access_token?appid=shop&secret=s&grant_type=authorization_code&code=\(code)")
        let check = "/sns/auth?openid=u&access_token=\(grant["access_token"] ?? "")"
        #expect(probe(grant["access_token"]) == "40001")
        now = 7200
        #expect(call(check)["errcode"] == "42001")
        let renewal = "appid=shop&grant_type=refresh_token&refresh_token=\(grant["refresh_token"] ?? "")"
        _ = call("/sns/oauth2/refresh_token?\(renewal)")
        #expect(call(check)["errcode"] == "0")
    }

    private func logIn(_ code: String) -> String {
        call("/sns/jscode2session?appid=shop&secret=s&grant_type=authorization_code&js_code=\(code)")["errcode"] ?? "0"
    }

    private func call(_ target: String, _ body: String = "") -> [String: String] {
        var request = SimulatedRequest(body.isEmpty ? "GET" : "POST", target)
        request.body = Array(body.utf8)
        let call = wechat.arrive(request, at: .seconds(now))
        defer { wechat.finish(call.sequence, as: .answered, at: .seconds(now)) }
        guard case .json(let reply) = wechat.process(request, as: call, at: .seconds(now)) else { return [:] }
        return fields(of: reply.description)
    }

    private func classic() -> String { call(classicPath)["access_token"] ?? "" }

    private func stable(force: Bool = false) -> [String: String] {
        let body = #"{"grant_type":"client_credential","appid":"shop","secret":"s","force_refresh":\#(force)}"#
        return call("/cgi-bin/stable_token", body)
    }

    private func weCom(_ secret: String) -> String {
        call("/cgi-bin/gettoken?corpid=corp&corpsecret=" + secret)["access_token"] ?? ""
    }

    private func probe(_ token: String?) -> String {
        call("/cgi-bin/get_api_domain_ip?access_token=\(token ?? "")")["errcode"] ?? "0"
    }
}
