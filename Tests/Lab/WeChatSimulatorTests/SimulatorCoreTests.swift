import KeeperCore
import Testing

@testable import WeChatSimulator

final class SimulatorCoreTests {
    private var wechat = SimulatorCore(lifetime: .seconds(7200), overlap: .seconds(300), seed: 1)
    private var now = Instant.origin

    init() {
        for app in apps {
            wechat.apps.put(app)
        }
    }

    // MARK: Tokens and tickets

    @Test func `a classic token survives one rotation for five minutes, but not a second rotation`() {
        let first = fetchClassicToken()
        let second = fetchClassicToken()
        let third = fetchClassicToken()

        now = .seconds(299)
        #expect(errcode(using: first) == "40001")
        #expect(errcode(using: second) == "0")
        #expect(errcode(using: third) == "0")

        now = .seconds(300)
        #expect(errcode(using: second) == "40001")

        now = .seconds(7200)
        #expect(errcode(using: third) == "42001")
    }

    @Test func `tokens are Base64URL, and may begin with a hyphen`() {
        let tokens = (1...500).map { _ in fetchClassicToken() }

        #expect(tokens.contains { $0.hasPrefix("-") })
        #expect(fetchWeComToken(of: desk).wholeMatch(of: /[A-Za-z0-9_-]{214}/) != nil)
    }

    @Test func `a stable token changes only in its last five minutes`() throws {
        let first = try #require(requestStableToken()["access_token"])
        fetchClassicToken()
        fetchClassicToken()

        now = .seconds(6899)
        #expect(requestStableToken() == ["access_token": first, "expires_in": "301"])

        now = .seconds(6900)
        #expect(requestStableToken()["expires_in"] == "7200")
        #expect(errcode(using: first) == "0")
    }

    @Test func `a quota applies to one path and resets daily`() throws {
        var app = shop
        app.callsPerDay = ["/cgi-bin/get_api_domain_ip": 1]
        wechat.apps.put(app)
        let token = fetchClassicToken()

        #expect(errcode(using: token) == "0")
        let rejection = send("/cgi-bin/get_api_domain_ip?access_token=\(token)")
        #expect(rejection["errcode"] == "45009")
        #expect(try #require(rejection["errmsg"]).contains(/rid: [0-9a-f]+-[0-9a-f]{8}-[0-9a-f]{8}$/))
        #expect(send("/cgi-bin/getcallbackip?access_token=\(token)")["errcode"] == nil)

        now = .seconds(86_400)
        #expect(errcode(using: fetchClassicToken()) == "0")
    }

    @Test func `a token can be checked a thousand times a day`() {
        let token = fetchClassicToken()

        let errcodes = (0...1000).map { _ in errcode(using: token) }

        #expect(errcodes.firstIndex(of: "45009") == 1000)
    }

    @Test func `a message to an unsubscribed user is rejected`() {
        var app = shop
        app.unsubscribedUsers = ["gone"]
        wechat.apps.put(app)
        let target = "/cgi-bin/message/custom/send?access_token=" + fetchClassicToken()

        #expect(send(target, body: #"{"touser":"gone"}"#)["errcode"] == "43004")
        #expect(wechat.messages.isEmpty)
        #expect(send(target, body: #"{"touser":"here"}"#)["errcode"] == "0")
    }

    @Test func `forced refreshes are limited to one in 30 seconds and 20 a day`() {
        for _ in 1...20 {
            #expect(requestStableToken(force: true)["expires_in"] == "7200")
            now = now + .seconds(29)
            #expect(requestStableToken(force: true)["expires_in"] == "7171")
            now = now + .seconds(1)
        }
        #expect(requestStableToken(force: true)["errcode"] == "45009")

        now = .seconds(86_400)
        #expect(requestStableToken(force: true)["errcode"] == nil)
    }

    @Test func `a ticket always reports its full lifetime`() {
        let first = requestTicket()
        #expect(first["expires_in"] == "7200")

        now = .seconds(7199)
        #expect(requestTicket() == first)

        now = .seconds(7200)
        #expect(requestTicket()["ticket"] != first["ticket"])
    }

    @Test func `WeCom apps have their own tokens`() {
        let deskToken = fetchWeComToken(of: desk)
        let doorToken = fetchWeComToken(of: door)
        #expect(deskToken != doorToken)
        #expect(fetchWeComToken(of: desk) == deskToken)

        wechat.issuer.revoke([.wecom], of: desk)
        #expect(errcode(using: deskToken) == "40014")
        #expect(errcode(using: doorToken) == "0")
    }

    @Test func `WeCom always reports the full lifetime, but does not extend the token`() {
        let token = fetchWeComToken(of: desk)

        now = .seconds(7000)
        let reply = send("/cgi-bin/gettoken?corpid=corp&corpsecret=d")
        #expect(reply["access_token"] == token)
        #expect(reply["expires_in"] == "7200")

        now = .seconds(7200)
        #expect(errcode(using: token) == "42001")
    }

    @Test func `WeCom apps share the corporation's ticket but not their agent tickets`() {
        let tokens = [desk, door, desk].map(fetchWeComToken)

        let corporationTickets = tokens.compactMap { send("/cgi-bin/get_jsapi_ticket?access_token=\($0)")["ticket"] }
        #expect(corporationTickets.count == 3)
        #expect(Set(corporationTickets).count == 1)

        let agentReplies = tokens.map { send("/cgi-bin/ticket/get?type=agent_config&access_token=\($0)") }
        #expect(Set(agentReplies).count == 2)
    }

    // MARK: Errors

    @Test(arguments: [
        ("token", "41002"),
        ("token?appid=x", "40013"),
        ("token?appid=shop", "40002"),
        ("token?appid=shop&grant_type=client_credential", "41004"),
        ("token?appid=shop&grant_type=client_credential&secret=x", "40125"),
        ("stable_token", "43002"),
        ("gettoken?corpid=corp&corpsecret=x", "40001"),
        ("menu/get", "41001"),
    ])
    func `invalid requests get WeChat's errcodes`(path: String, errcode: String) {
        #expect(send("/cgi-bin/" + path)["errcode"] == errcode)
    }

    @Test func `an address outside the allow list is rejected and quoted in the error`() throws {
        let token = fetchClassicToken()
        for var app in apps {
            app.allowList = ["10.0.0.0/8"]
            wechat.apps.put(app)
        }

        let errmsg = try #require(send(classicPath)["errmsg"])
        #expect(errmsg.hasPrefix("invalid ip 127.0.0.1 "))
        #expect(errcode(using: token) == "40164")
        #expect(errcode(using: fetchWeComToken(of: desk)) == "60020")
    }

    @Test func `a fault affects only matching calls, up to its count`() {
        wechat.faults.arm(SimulatedFault(.error(1), app: "desk"))
        wechat.faults.arm(SimulatedFault(.error(2), node: "b"))
        wechat.faults.arm(SimulatedFault(.error(-1), endpoint: .token, times: 2))

        requestStableToken()
        for _ in 1...3 {
            fetchClassicToken()
        }
        #expect(wechat.log.calls.map(\.errcode) == [nil, -1, -1, nil])
    }

    // MARK: The log

    @Test func `only accepted messages are counted`() {
        for token in [fetchClassicToken(), fetchWeComToken(of: desk), "dead"] {
            send("/cgi-bin/message/send?access_token=" + token, body: #"{"text":{"content":"你好"}}"#)
        }
        #expect(wechat.messages == ["你好": 2])
    }

    @Test func `an abandoned rotation overlaps others until it takes effect`() {
        let request = SimulatedRequest("GET", classicPath)
        let slowCall = wechat.arrive(request, at: .origin)
        wechat.finish(slowCall.sequence, as: .abandoned, at: .seconds(1))

        now = .seconds(2)
        fetchClassicToken()
        requestStableToken()
        fetchClassicToken()

        now = .seconds(3)
        _ = wechat.process(request, as: slowCall, at: now)
        fetchClassicToken()

        let overlaps = wechat.log.calls.overlaps
        #expect(overlaps.map(\.first.sequence) == [1, 1])
        #expect(overlaps.map(\.second.sequence) == [2, 4])
    }

    @Test func `a rotation is unnecessary only if the token was recent and valid`() {
        fetchClassicToken()
        fetchClassicToken()
        wechat.issuer.revoke([.classic], of: shop)
        fetchClassicToken()
        now = .seconds(3000)
        fetchClassicToken()

        #expect(wechat.log.calls.map(\.isUnnecessary) == [false, true, false, false])
    }

    // MARK: Logins

    @Test func `a login code is valid once, for five minutes and for one app`() {
        let code = issueCode()
        let lateCode = issueCode()
        let foreignCode = issueCode(for: "other")

        #expect(errcode(loggingInWith: code) == "0")
        #expect(errcode(loggingInWith: code) == "40163")
        #expect(errcode(loggingInWith: foreignCode) == "40029")
        #expect(errcode(loggingInWith: "") == "41008")
        #expect(wechat.logins.repeatedCodes == [code])

        now = .seconds(300)
        #expect(errcode(loggingInWith: lateCode) == "42003")
    }

    @Test(arguments: [(true, "40164"), (false, "0")])
    func `the allow list applies to logins only if configured`(isGuarded: Bool, expectedErrcode: String) {
        var app = shop
        app.allowList = ["10.0.0.1"]
        app.allowListAppliesToLogins = isGuarded
        wechat.apps.put(app)

        #expect(errcode(loggingInWith: issueCode()) == expectedErrcode)
    }

    @Test func `a user token can be refreshed but not used as an app token`() throws {
        let code = issueCode()
        let grant = send("/sns/oauth2/access_token?appid=shop&secret=s&grant_type=authorization_code&code=\(code)")
        let token = try #require(grant["access_token"])
        let refreshToken = try #require(grant["refresh_token"])
        #expect(errcode(using: token) == "40001")

        now = .seconds(7200)
        let check = "/sns/auth?openid=u&access_token=\(token)"
        #expect(send(check)["errcode"] == "42001")

        send("/sns/oauth2/refresh_token?appid=shop&grant_type=refresh_token&refresh_token=\(refreshToken)")
        #expect(send(check)["errcode"] == "0")
    }

    // MARK: Helpers

    /// Runs a call to completion at `now`, and returns the fields of the response.
    @discardableResult
    private func send(_ target: String, body: String = "") -> [String: String] {
        var request = SimulatedRequest(body.isEmpty ? "GET" : "POST", target)
        request.body = Array(body.utf8)

        let call = wechat.arrive(request, at: now)
        let reply = wechat.process(request, as: call, at: now)
        wechat.finish(call.sequence, as: .answered, at: now)

        guard case .json(let object) = reply else { return [:] }
        return fields(of: object.description)
    }

    @discardableResult
    private func fetchClassicToken() -> String {
        send(classicPath)["access_token", default: ""]
    }

    private func fetchWeComToken(of app: SimulatedApp) -> String {
        send("/cgi-bin/gettoken?corpid=corp&corpsecret=" + app.secret)["access_token", default: ""]
    }

    @discardableResult
    private func requestStableToken(force: Bool = false) -> [String: String] {
        let body = #"{"grant_type":"client_credential","appid":"shop","secret":"s","force_refresh":\#(force)}"#
        return send("/cgi-bin/stable_token", body: body)
    }

    private func requestTicket() -> [String: String] {
        send("/cgi-bin/ticket/getticket?type=jsapi&access_token=" + fetchClassicToken())
    }

    private func issueCode(for app: String = "shop") -> String {
        wechat.logins.issueCode(for: app, openid: "u", at: now)
    }

    /// Makes an API call with the given token, and returns the errcode.
    private func errcode(using token: String) -> String {
        send("/cgi-bin/get_api_domain_ip?access_token=\(token)")["errcode", default: "0"]
    }

    private func errcode(loggingInWith code: String) -> String {
        let reply = send("/sns/jscode2session?appid=shop&secret=s&grant_type=authorization_code&js_code=\(code)")
        return reply["errcode", default: "0"]
    }
}
