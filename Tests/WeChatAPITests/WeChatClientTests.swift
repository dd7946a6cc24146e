import Basics
import KeeperCore
import KeeperMessages
import TestSupport
import Testing
import WeChatAPI
import WeChatSimulator

private let secret = "0123456789abcdef&secret"
private let shop = App(id: AppID("wx1"), secret: Secret(secret))
private let hr = App(id: AppID("hr"), secret: Secret(secret), tokenType: .wecom, corporation: "ww1")
private let apps = [
    SimulatedApp(id: "wx1", secret: secret), SimulatedApp(id: "hr", secret: secret, corporation: "ww1"),
]
private let closedPort = "http://127.0.0.1:1"
private var later: ContinuousClock.Instant { .now + .seconds(60) }

private func api(_ urls: String..., proxy: String? = nil, caFile: String? = nil) throws -> WeChatAPI {
    let urls = try urls.map { try HTTPURL($0) }
    return WeChatAPI(
        WeChatRoute(base: urls[0], fallbacks: Array(urls[1...]), proxy: proxy.map(Secret.init), caFile: caFile)
    )
}

extension WeChatAPI {
    /// The outcome of a rotating call, in short.
    fileprivate func rotate(before deadline: ContinuousClock.Instant = later) async -> String {
        switch await fetch(shop, .classic, before: deadline) {
        case .issued: "issued"
        case .refused(let refusal): "\(refusal.reaction): \(refusal.failure.message.text())"
        case .notSent(let failure): "not sent: \(failure.message.code)"
        case .unknown(_, let isLate): isLate ? "late" : "unknown"
        }
    }
}

@Suite(.serialized) struct WeChatClientTests {
    @Test func `every kind of token and ticket is fetched, each on a new connection`() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try api(wechat.url)
            for (app, kind) in [(shop, CallKind.classic), (shop, .stable), (shop, .stableForced), (hr, .wecom)] {
                guard case .issued(let token, _) = await api.fetch(app, kind, before: later) else {
                    throw LabError("no token: \(kind)")
                }
                #expect(wechat.calls.last?.isRotating == kind.rotates)
                #expect(await api.probe(app, token, before: later) == .alive)
                for type in [TicketType.jsapi, app == hr ? .agent : .card] {
                    let outcome = await api.fetch(app, .ticket(type, with: token), before: later)
                    let ticket = try #require(wechat.ticket(of: app.id.rawValue, type: type))
                    #expect(outcome == .issued(token: Token(ticket), life: .seconds(7200)))
                }
            }
            #expect(wechat.connections == wechat.calls.count)
        }
    }

    @Test(arguments: [
        SimulatedFault.Kind.resetAfter, .truncated, .status(502), .huge(bytes: 50 << 20), .expiresIn(nil), .body("{}"),
        .body(#"{"access_token":"a\nb","expires_in":7200}"#), .body(#"{"access_token":"a","expires_in":0}"#),
        .body(#"{"errcode":-1,"access_token":"a","expires_in":7200}"#),
    ])
    func `a call without a clear answer is unknown, and not sent again`(fault: SimulatedFault.Kind) async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try api(wechat.url, wechat.url)
            wechat.arm(SimulatedFault(fault, endpoint: .token))
            #expect(await api.rotate() == "unknown")
            #expect(wechat.calls.count == 1)
        }
    }

    @Test func `deadline and cancellation end a call, and nothing leaves after the deadline`() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try api(wechat.url)
            #expect(await api.rotate(before: .now) == "not sent: wechat-unreachable")
            wechat.arm(SimulatedFault(.hang, endpoint: .token, times: 2))
            let call = Task { await api.rotate(before: .now + .seconds(3600)) }
            try await eventually("the call") { wechat.calls.count == 1 }
            call.cancel()
            #expect(await call.value == "unknown")
            #expect(await api.rotate(before: .now + .milliseconds(200)) != "issued")
        }
    }

    @Test func `another domain is tried at once if nothing was sent, and next time after an error page`() async throws {
        try await SimulatorServer.run(apps: apps) { first in
            try await SimulatorServer.run(apps: apps) { second in
                let api = try api(closedPort, first.url, second.url)
                first.arm(SimulatedFault(.status(502), endpoint: .token))
                #expect(await [api.rotate(), api.rotate(), api.rotate()] == ["unknown", "issued", "issued"])
                #expect([first.calls.count, second.calls.count] == [1, 2])
            }
        }
    }

    @Test(arguments: [
        ("IP:127.0.0.1", true, "issued"), ("IP:127.0.0.1", false, "wechat-tls"), ("DNS:a", true, "wechat-tls"),
    ])
    func `the certificate must be trusted and name the host`(
        name: String,
        isTrusted: Bool,
        outcome: String
    ) async throws {
        try await Sandbox.with { sandbox in
            let tls = try await Certificate.make(for: name, in: sandbox)
            try await SimulatorServer.run(apps: apps, tls: (tls.path, tls.keyPath)) { wechat in
                let api = try api(wechat.url, caFile: isTrusted ? tls.path : nil)
                #expect(await api.rotate().hasSuffix(outcome))
            }
        }
    }

    @Test func `the configured proxy is used, and its password is never quoted`() async throws {
        try await SimulatorServer.run(apps: apps) { proxy in
            _ = try await api(closedPort, proxy: proxy.url).rotate()
            #expect(proxy.calls.count == 1)
        }
        let outcome = try await api(closedPort, proxy: "http://me:hunter22@a:b").fetch(shop, .classic, before: later)
        #expect("\(outcome)".contains("notSent") && !"\(outcome)".contains("hunter22"))
    }

    @Test(arguments: [
        (
            40164, "invalid ip 203.0.113.7 ipv6 ::ffff:203.0.113.7, not in whitelist",
            "slowly: the IP address 203.0.113.7 "
        ),
        (40125, "invalid appsecret, rid: 6500aaaa-1111bbbb-2222cccc", "40125, rid 6500aaaa-1111bbbb-2222cccc"),
        (40013, "", "stop: "), (-1, "", "backOff: "), (12345, "bad \(secret)", "bad <redacted>"),
    ])
    func `a refusal says what happened and when to retry`(errcode: Int, errmsg: String, expected: String) async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            wechat.arm(SimulatedFault(.body(#"{"errcode":\#(errcode),"errmsg":"\#(errmsg)"}"#), endpoint: .token))
            let outcome = try await api(wechat.url).rotate()
            #expect(outcome.contains(expected))
        }
    }

    @Test func `only three errcodes mean that a token is dead`() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            for errcode in [40001, 40014, 42001, -1, 40164, 45009, 48001] {
                wechat.arm(SimulatedFault(.error(errcode), endpoint: .domainIP, times: 1))
                let outcome = try await api(wechat.url).probe(shop, Token("token"), before: later)
                #expect((outcome == .dead(errcode: errcode)) == [40001, 40014, 42001].contains(errcode))
            }
        }
    }
}
