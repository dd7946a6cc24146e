import Basics
import KeeperConfiguration
import KeeperCore
import Localization
import TestSupport
import Testing
import WeChatAPI
import WeChatSimulator

private let secret = "0123456789abcdef&secret"
private let shop = App(id: AppID("wx1"), secret: Secret(secret))
private let weComApp = App(id: AppID("hr"), secret: Secret(secret), tokenType: .wecom, corporation: "ww1")
private let apps = [
    SimulatedApp(id: "wx1", secret: secret),
    SimulatedApp(id: "hr", secret: secret, corporation: "ww1"),
]
private let closedPort = "http://127.0.0.1:1"
private var distantDeadline: ContinuousClock.Instant { .now + .seconds(60) }

@Suite(.throttled, .serialized) struct WeChatAPITests {
    // MARK: Fetching

    @Test(arguments: [CallKind.classic, .stable, .stableForced, .wecom])
    func `every kind of token and ticket is fetched`(kind: CallKind) async throws {
        let app = kind == .wecom ? weComApp : shop
        let ticketTypes: [TicketType] = kind == .wecom ? [.jsapi, .agent] : [.jsapi, .card]

        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try makeAPI(wechat.url)
            guard case .issued(let token, _) = await api.fetch(app, kind, before: distantDeadline) else {
                throw LabError("no token")
            }
            #expect(wechat.calls.last?.isRotating == kind.rotates)
            #expect(await api.probe(app, token, on: .shared, before: distantDeadline) == .alive)

            for type in ticketTypes {
                let outcome = await api.fetch(app, .ticket(type, with: token), before: distantDeadline)
                let ticket = try #require(wechat.ticket(of: app.id.rawValue, type: type))
                #expect(outcome == .issued(token: Token(ticket), lifetime: .seconds(7200)))
            }
        }
    }

    @Test(arguments: [
        (SimulatedFault.Kind?.none, QuotaOutcome.dailyLimit(500_000)),
        (.error(76021), .undisclosed),
        (.status(404), .undisclosed),
        (.error(-1), .inconclusive),
        (.resetAfter, .inconclusive),
    ])
    func `the quota is known only if WeChat names it`(fault: SimulatedFault.Kind?, quota: QuotaOutcome) async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try makeAPI(wechat.url)
            _ = await api.fetch(shop, .stable, before: distantDeadline)
            let token = Token(try #require(wechat.token(of: "wx1")))
            if let fault {
                wechat.arm(SimulatedFault(fault, endpoint: .quota))
            }

            #expect(await api.stableTokenQuota(of: shop, token, before: distantDeadline) == quota)
        }
    }

    @Test(arguments: [
        SimulatedFault.Kind.resetAfter,
        .truncated,
        .status(502),
        .huge(bytes: 50 << 20),
        .expiresIn(nil),
        .body("{}"),
        .body(#"{"access_token":"a\nb","expires_in":7200}"#),
        .body(#"{"access_token":"a","expires_in":0}"#),
        .body(#"{"errcode":-1,"access_token":"a","expires_in":7200}"#),
    ])
    func `an ambiguous response is an unknown outcome and is not retried`(fault: SimulatedFault.Kind) async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try makeAPI(wechat.url, fallbacks: [wechat.url])
            wechat.arm(SimulatedFault(fault, endpoint: .token))

            #expect(await api.rotate() == .unknown)
            #expect(wechat.calls.count == 1)
        }
    }

    // MARK: Deadlines and cancellation

    @Test func `nothing is sent after the deadline`() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try makeAPI(wechat.url)

            #expect(await api.rotate(before: .now) == .notSent(code: "wechat-unreachable"))
            #expect(wechat.calls.isEmpty)
        }
    }

    @Test func `a call that hangs times out at the deadline`() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try makeAPI(wechat.url)
            wechat.arm(SimulatedFault(.hang, endpoint: .token))

            // On a busy machine, the deadline may pass before the request is sent.
            #expect(await api.rotate(before: .now + .milliseconds(200)) != .issued)
        }
    }

    @Test func `a call that is cancelled after it was sent has an unknown outcome`() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try makeAPI(wechat.url)
            wechat.arm(SimulatedFault(.hang, endpoint: .token))
            let call = Task { await api.rotate(before: .now + .seconds(3600)) }
            try await eventually("the call") { wechat.calls.count == 1 }

            call.cancel()

            #expect(await call.value == .unknown)
        }
    }

    // MARK: Connections

    @Test func `stable tokens and probes share a connection`() async throws {
        try await withWarmAPI { api, wechat in
            _ = await api.fetch(shop, .stable, before: distantDeadline)
            _ = await api.probe(shop, Token("token"), on: .shared, before: distantDeadline)

            #expect(wechat.connections == 1)
        }
    }

    @Test(arguments: [CallKind.classic, .stableForced, .secretTest, .wecom, .ticket(.jsapi, with: Token("token"))])
    func `any other fetch has a connection of its own`(kind: CallKind) async throws {
        try await withWarmAPI { api, wechat in
            for _ in 1...2 {
                _ = await api.fetch(kind == .wecom ? weComApp : shop, kind, before: distantDeadline)
            }

            #expect(wechat.connections == 3)
        }
    }

    @Test func `the tests of the link, the address and the secret connect afresh`() async throws {
        try await withWarmAPI { api, wechat in
            _ = await api.checkConnectivity(for: [shop], before: distantDeadline)
            _ = await api.probe(shop, Token("token"), on: .forTest, before: distantDeadline)
            _ = await api.verifySecret(of: shop, before: distantDeadline)

            #expect(wechat.connections == 4)
        }
    }

    @Test(arguments: [SimulatedFault.Kind.hang, .resetBefore])
    func `a dead keep-alive connection does not fail a renewal`(fault: SimulatedFault.Kind) async throws {
        try await withWarmAPI { api, wechat in
            wechat.arm(SimulatedFault(fault, times: 1))

            let outcome = await api.fetch(shop, .stable, before: .now + .seconds(12))

            guard case .issued = outcome else { throw LabError("expected a token, got \(outcome)") }
        }
    }

    // MARK: Routing

    @Test func `a fallback is used immediately if nothing was sent, and on the next call after a 502`() async throws {
        try await SimulatorServer.run(apps: apps) { first in
            try await SimulatorServer.run(apps: apps) { second in
                let api = try makeAPI(closedPort, fallbacks: [first.url, second.url])
                first.arm(SimulatedFault(.status(502), endpoint: .token))

                #expect(await api.rotate() == .unknown)
                #expect(await api.rotate() == .issued)
                #expect(await api.rotate() == .issued)
                #expect(first.calls.count == 1)
                #expect(second.calls.count == 2)
            }
        }
    }

    @Test func `a trusted certificate for the host is accepted`() async throws {
        #expect(try await rotate(withCertificateFor: "IP:127.0.0.1", isTrusted: true) == .issued)
    }

    @Test func `nothing is sent to a server whose certificate is not trusted`() async throws {
        #expect(try await rotate(withCertificateFor: "IP:127.0.0.1", isTrusted: false) == .notSent(code: "wechat-tls"))
    }

    @Test func `nothing is sent to a server whose certificate names another host`() async throws {
        #expect(try await rotate(withCertificateFor: "DNS:a", isTrusted: true) == .notSent(code: "wechat-tls"))
    }

    @Test func `the configured proxy is used`() async throws {
        try await SimulatorServer.run(apps: apps) { proxy in
            _ = try await makeAPI(closedPort, proxy: proxy.url).rotate()

            #expect(proxy.calls.count == 1)
        }
    }

    @Test func `an error never includes the password from a malformed proxy URL`() async throws {
        let api = try makeAPI(closedPort, proxy: "http://me:hunter22@a:b")
        let outcome = String(describing: await api.fetch(shop, .classic, before: distantDeadline))

        #expect(outcome.contains("notSent"))
        #expect(!outcome.contains("hunter22"))
    }

    // MARK: Rejections

    @Test(arguments: [(40164, Rejection.Reaction.slowly), (40013, .stop), (-1, .backOff)])
    func `the errcode determines the retry policy`(errcode: Int, reaction: Rejection.Reaction) async throws {
        #expect(try await rejection(errcode: errcode, errmsg: "").reaction == reaction)
    }

    @Test func `a forbidden token endpoint is not blamed on tickets`() async throws {
        let text = try await rejection(errcode: 48001, errmsg: "").failure.message.sentence()

        #expect(text.contains("api: classic"))
        #expect(!text.contains("tickets"))
    }

    @Test func `a rejection includes the address that WeChat saw`() async throws {
        let errmsg = "invalid ip 203.0.113.7 ipv6 ::ffff:203.0.113.7, not in whitelist"
        let text = try await rejection(errcode: 40164, errmsg: errmsg).failure.message.text()

        #expect(text.hasPrefix("the IP address 203.0.113.7 "))
    }

    @Test func `a rejection includes the errcode and the request id`() async throws {
        let errmsg = "invalid appsecret, rid: 6500aaaa-1111bbbb-2222cccc"
        let failure = try await rejection(errcode: 40125, errmsg: errmsg).failure
        let text = failure.message.addingRequestID(of: failure).text()

        #expect(text.contains("40125), rid 6500aaaa-1111bbbb-2222cccc"))
    }

    @Test func `a rejection includes WeCom's hint`() async throws {
        let errmsg = "invalid credential, hint: [1576065934_28_e0fae07666aa6463], from ip: 203.0.113.7"
        let failure = try await rejection(errcode: 40001, errmsg: errmsg).failure

        #expect(failure.weChatError?.requestID?.text == "1576065934_28_e0fae07666aa6463")
    }

    @Test func `a request id never includes the secret`() async throws {
        let failure = try await rejection(errcode: 40001, errmsg: "hint: [1576065934_\(secret)]").failure

        #expect(failure.weChatError?.requestID == nil)
    }

    @Test func `an unknown errcode quotes WeChat's errmsg with the secret redacted`() async throws {
        let text = try await rejection(errcode: 12345, errmsg: "bad \(secret)").failure.message.text()

        #expect(text.contains("bad <redacted>"))
    }

    @Test(arguments: [CallKind.wecom, .ticket(.jsapi, with: Token("token"))], [45009, 45011, 45033])
    func `of WeCom's limits, only 45009 for a token may be per address`(call: CallKind, errcode: Int) async throws {
        let failure = try await rejection(of: call, for: weComApp, errcode: errcode, errmsg: "").failure
        let mayBePerAddress = failure.weChatError?.mayBePerAddress == true

        #expect(mayBePerAddress == (call == .wecom && errcode == 45009))
    }

    @Test func `WeCom's 48002 is a missing permission that may soon be granted`() async throws {
        let ticket = CallKind.ticket(.jsapi, with: Token("token"))
        let rejection = try await rejection(of: ticket, for: weComApp, errcode: 48002, errmsg: "")

        #expect(rejection.failure.weChatError?.kind == .apiForbidden)
        #expect(rejection.reaction == .slowly)
    }

    // MARK: Probes

    @Test(arguments: [40001, 40014, 42001])
    func `three errcodes mean that a token is dead`(errcode: Int) async throws {
        #expect(try await probe(respondingWith: errcode) == .dead(errcode: errcode))
    }

    @Test(arguments: [-1, 40164, 45009, 48001])
    func `other errcodes do not mean that a token is dead`(errcode: Int) async throws {
        #expect(try await probe(respondingWith: errcode) != .dead(errcode: errcode))
    }

    // MARK: Helpers

    private func makeAPI(
        _ url: String,
        fallbacks: [String] = [],
        proxy: String? = nil,
        caFile: String? = nil
    ) throws -> WeChatAPI {
        let route = try WeChatRoute(
            base: HTTPURL(url),
            fallbacks: fallbacks.map { try HTTPURL($0) },
            proxy: proxy.map(Secret.init),
            caFile: caFile
        )
        return WeChatAPI(route)
    }

    /// Runs `body` with a client that has one idle connection.
    private func withWarmAPI(_ body: (WeChatAPI, SimulatorServer) async throws -> Void) async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let api = try makeAPI(wechat.url)
            _ = await api.fetch(shop, .stable, before: distantDeadline)
            try await body(api, wechat)
        }
    }

    private func rotate(withCertificateFor name: String, isTrusted: Bool) async throws -> Rotation {
        try await Sandbox.with { sandbox in
            let certificate = try await Certificate.make(for: name, in: sandbox)
            return try await SimulatorServer.run(apps: apps, tls: (certificate.path, certificate.keyPath)) { wechat in
                try await makeAPI(wechat.url, caFile: isTrusted ? certificate.path : nil).rotate()
            }
        }
    }

    /// Makes a fetch fail with the given error, and returns the rejection.
    private func rejection(
        of call: CallKind = .classic,
        for app: App = shop,
        errcode: Int,
        errmsg: String
    ) async throws -> Rejection {
        try await SimulatorServer.run(apps: apps) { wechat in
            wechat.arm(SimulatedFault(.body(#"{"errcode":\#(errcode),"errmsg":"\#(errmsg)"}"#)))
            let outcome = try await makeAPI(wechat.url).fetch(app, call, before: distantDeadline)
            guard case .rejected(let rejection) = outcome else {
                throw LabError("expected a rejection, got \(outcome)")
            }
            return rejection
        }
    }

    private func probe(respondingWith errcode: Int) async throws -> ProbeOutcome {
        try await SimulatorServer.run(apps: apps) { wechat in
            wechat.arm(SimulatedFault(.error(errcode), endpoint: .domainIP))
            return try await makeAPI(wechat.url).probe(shop, Token("token"), on: .new, before: distantDeadline)
        }
    }
}

/// A `CallOutcome` without the values that vary between calls.
private enum Rotation: Equatable {
    case issued
    case rejected
    case notSent(code: String)
    case unknown
    case late
}

extension WeChatAPI {
    /// Asks for a classic token, which replaces the current one.
    fileprivate func rotate(before deadline: ContinuousClock.Instant = distantDeadline) async -> Rotation {
        switch await fetch(shop, .classic, before: deadline) {
        case .issued: .issued
        case .rejected: .rejected
        case .notSent(let failure): .notSent(code: failure.message.code)
        case .unknown(_, let isLate): isLate ? .late : .unknown
        }
    }
}
