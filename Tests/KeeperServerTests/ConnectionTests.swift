import KeeperConfiguration
import KeeperCore
import KeeperNode
import NIOCore
import ServiceLifecycle
import TestSupport
import Testing

@testable import KeeperHTTP
@testable import KeeperServer

@Suite struct ConnectionTests {
    private static let read = http("GET /token", key: "shop-key")
    private static let report = http("POST /token/refresh", key: "shop-key", body: #"{"access_token":"old"}"#)
    private static let post = "POST /cgi-bin/token"

    /// A request, its status, and whether the connection goes on after it.
    private static let corpus: [(request: String, status: Int, goesOn: Bool)] = {
        let (chunked, upgrade) = (["Transfer-Encoding: chunked"], ["Connection: upgrade", "Upgrade: h2c"])
        let long = String(repeating: "x", count: 4200)
        func with(_ headers: String...) -> String { http("GET /token", key: "shop-key", headers) }
        return [
            (read, 200, true), ("\r\n\r\n\r\n" + read, 200, true), (http("HEAD /token", key: "shop-key"), 200, true),
            (http("GET http://other/token", key: "shop-key"), 200, true), (with("X-Empty:", "X-Name: 商城"), 200, true),
            (http(post, body: read), 200, true), (http(post, upgrade, body: read), 200, false),
            (
                http(post, chunked) + "\(String(read.utf8.count, radix: 16));x\r\n\(read)\r\n0\r\nX: y\r\n\r\n", 200,
                true
            ),
            (http("GET /token", key: "shop-key", upgrade), 200, false), (with("Connection: not-close"), 200, true),
            (with("Proxy-Connection: upgrade", "Upgrade: h2c"), 200, false),
            (with("Connection: TE, Close"), 200, false), (read.replacing("1.1", with: "1.0"), 200, false),
            (http("POST /token/refresh", ["Content-Length: 9999"]), 401, false),
            (read.replacing("\r\n", with: "\n"), 505, false), ("GET /x HTTP/1.1\r\nHost: n\r\nX: " + read, 400, false),
            ("GET /token HTTP/1.1\r\n\r\n", 400, false), (with("Authorization: Bearer admin-key"), 400, false),
            (with("Host: other"), 400, false), (with("X: a\rb"), 400, false), (with(": y"), 400, false),
            (with("content-LENGTH: 9999"), 200, false), (with("Transfer-Encoding: gzip, chunked"), 501, false),
            (with("X : y"), 400, false), (with("X: \0"), 400, false), (http("OPTIONS *"), 400, false),
            (http(post, ["Content-Length: 6"], body: "hello"), 400, false),
            (http(post, chunked, body: "0\r\n\r\n"), 400, false),
            (http(post, chunked) + "zz\r\n", 400, false), (http(post, chunked) + "0\n\n", 400, false),
            (http(post, ["Transfer-Encoding: gzip, chunked"]), 501, false), (http("CONNECT n:443"), 501, false),
            (http("GET /livez?name=商城"), 200, true),
            (http(post, chunked) + String(repeating: "1\r\na\r\n", count: 300), 400, false),
            (http(post, chunked) + String(repeating: "1;\(long)\r\na\r\n", count: 4) + "0\r\n\r\n", 431, false),
            (with("Expect: magic"), 417, false), (read.replacing("1.1", with: "2.0"), 505, false),
            (http("GET /\(long)"), 414, false), (with("A: \(long)", "B: \(long)"), 431, false),
            (with("A:" + String(repeating: " ", count: 20_000)), 431, false),
            (http("GET /token", Array(repeating: "A: b", count: 101)), 431, false),
        ]
    }()

    @Test(arguments: [false, true]) func requestsEndWhereHTTPSays(inPieces: Bool) async throws {
        try await TestServer.with { s in
            for (request, status, goesOn) in Self.corpus {
                let (wire, label) = (try await s.connect(), Comment(rawValue: request.prefix(120).debugDescription))
                let following = http("GET /token", key: "corp-key")
                var bytes = ByteBuffer(string: goesOn ? request : request + following)
                while inPieces, goesOn, let piece = bytes.readSlice(length: 3) {
                    try await wire.channel.writeAndFlush(piece)
                }
                wire.channel.writeAndFlush(bytes, promise: nil)
                #expect(try await wire.reply(hasBody: !request.hasPrefix("HEAD")).status == status, label)
                if goesOn { wire.write(following) }
                let next = try? await wire.reply()
                #expect(goesOn ? next?.status == 200 && next?["appid"] == "hr" : next == nil, label)
            }
        }
    }

    @Test func aRequestBehindASlowOneEndsTheConnectionAfterTheFirstAnswer() async throws {
        try await TestServer.with { s in
            s.provider.with { $0.isHolding = true }
            let wire = try await s.connect()
            wire.write(Self.report + String(repeating: http("GET /token", key: "corp-key"), count: 50))
            try await eventually("the report") { s.provider.with { !$0.requests.isEmpty } }
            try await wire.channel.close(mode: .output)
            s.provider.with { $0.isHolding = false }
            let first = try await wire.reply()
            #expect(first["refreshed"] == "false")
            #expect(first.header("Connection") == "close")
            #expect((try? await wire.reply()) == nil)
        }
    }

    @Test func onlyASmallBodyIsInvitedWithoutAKey() async throws {
        try await TestServer.with { s in
            for (length, status) in [(10, 100), (1_000_000, 401)] {
                let wire = try await s.connect()
                wire.write(http("POST /token/refresh", ["Expect: 100-Continue", "Content-Length: \(length)"]))
                #expect(try await wire.reply().status == status)
            }
        }
    }

    @Test func aCallerThatNeverReadsStopsBeingAnsweredAndIsClosed() async throws {
        var limits = ConnectionLimits()
        limits.transfer = .milliseconds(300)
        try await TestServer.with(limits: limits) { s in
            s.provider.setToken(String(repeating: "x", count: 300_000), of: "wx1")
            let wire = try await s.connect()
            try await wire.channel.setOption(.autoRead, value: false).get()
            wire.write(String(repeating: Self.read, count: 100))
            try await eventually("the server to give up") {
                s.server.tokens.readCount > 0 && s.server.connections.count == 0
            }
            #expect(s.server.tokens.readCount < 25)
        }
    }

    @Test(arguments: ["", "GET /", http(post, ["Content-Length: 4000"])])
    func strangersMakeRoomForAClient(unfinished: String) async throws {
        var limits = ConnectionLimits()
        limits.count = 16
        try await TestServer.with(limits: limits) { s in
            let regular = try await s.connect()
            #expect(try await regular.ask(Self.read).status == 200)
            var crowd: [Wire] = []
            for _ in 0..<40 {
                crowd.append(try await s.connect())
                crowd.last?.write(unfinished)
            }
            try await eventually("evictions") { crowd.count { $0.channel.isActive } < 16 }
            #expect(try await regular.ask(Self.read).status == 200)
            #expect(try await s.get("/livez").status == 200)
        }
    }

    @Test func aNewConnectionGetsInAtTheLimit() async throws {
        var limits = ConnectionLimits()
        limits.count = 4
        try await TestServer.with(limits: limits) { s in
            var wires: [Wire] = []
            for _ in 0..<20 {
                wires.append(try await s.connect())
                #expect(try await wires.last?.ask(Self.read).status == 200)
            }
            try await wires[0].closed()
        }
    }

    @Test func slowRequestsTimeOutWhileIdleConnectionsOutliveALoadBalancers() async throws {
        var limits = ConnectionLimits()
        #expect(limits.idle > .seconds(600))
        (limits.head, limits.transfer) = (.milliseconds(100), .milliseconds(100))
        try await TestServer.with(limits: limits) { s in
            let idle = try await s.connect()
            #expect(try await idle.ask(Self.read + "\r\n").status == 200)
            for start in [Self.read + "GET /", http(Self.post, ["Content-Length: 4000"])] {
                let wire = try await s.connect()
                wire.write(start)
                try await eventually("a timeout") {
                    wire.write("x")
                    return !wire.channel.isActive
                }
            }
            #expect(try await idle.ask(Self.read).status == 200)
        }
    }

    @Test func theIdleTimeoutCountsFromTheLastFastRead() async throws {
        var limits = ConnectionLimits()
        limits.idle = .seconds(1)
        try await TestServer.with(limits: limits) { s in
            var lastUse = ContinuousClock.now
            let wire = try await s.connect()
            try await Task.sleep(for: .milliseconds(500))
            let asked = ContinuousClock.now
            if (try? await wire.ask(Self.read)) != nil { lastUse = asked }
            try await wire.closed()
            #expect(lastUse.duration(to: .now) >= .seconds(1))
        }
    }

    @Test func shuttingDownFinishesRequestsAndClosesIdleConnections() async throws {
        try await TestServer.with { s in
            let (idle, busy) = (try await s.connect(), try await s.connect())
            #expect(try await idle.ask(Self.read).status == 200)
            s.provider.with { ($0.isHolding, $0.snapshot.node.isDraining) = (true, true) }
            #expect(try await s.send(Self.read).header("Connection") == "close")
            busy.write(Self.report)
            try await eventually("the report") { s.provider.with { !$0.requests.isEmpty } }
            await s.services.triggerGracefulShutdown()
            try await idle.closed()
            s.provider.with { $0.isHolding = false }
            #expect(try await busy.reply().status == 200)
        }
    }

    @Test(arguments: [
        ("PROXY TCP4 10.0.0.1 10.0.0.2 1 2\r\n", "PROXY protocol"), ("\r\n\r\n\0\r\nQUIT\n!", "PROXY protocol"),
        ("\u{16}\u{3}\u{1}", "use http://"),
    ])
    func theWrongProtocolGetsOneLogLine(start: String, text: String) async throws {
        try await TestServer.with { s in
            for _ in 0..<3 { #expect((try? await s.send(start)) == nil) }
            #expect(s.log.lines.count { $0.contains(text) && $0.contains("127.0.0.1") } == 1)
        }
    }

    private func yaml(_ tls: Certificate) -> String {
        TestServer.yaml.replacing("id: a,", with: "id: a, tls: { certificate: \(tls.path), key: \(tls.keyPath) },")
    }

    @Test func aLargeHandshakeIsCutOff() async throws {
        // Nine bytes that announce a ClientHello of 128 KB.
        let start = "\u{16}\u{3}\u{1}\0\u{4}\u{1}\u{2}\0\0"
        try await Sandbox.with { sandbox in
            try await TestServer.with(yaml(Certificate.make(in: sandbox))) { s in
                let wire = try await s.connect()
                wire.write(start)
                try await wire.closed()
            }
        }
    }

    @Test func aReloadChangesTheCertificateAndKeepsConnections() async throws {
        try await Sandbox.with { sandbox in
            let old = try await Certificate.make(in: sandbox, as: "old")
            let new = try await Certificate.make(in: sandbox, as: "new")
            try await TestServer.with(yaml(old)) { s in
                let wire = try await s.connect(trusting: old.path)
                #expect(try await wire.ask(http("GET /openapi.yaml")).status == 200)
                try s.server.reload(Configuration(yaml: yaml(new)))
                #expect(try await s.connect(trusting: new.path).ask(Self.read).status == 200)
                #expect(try await wire.ask(Self.read).status == 200)
                #expect((try? await s.send(Self.read)) == nil)
                #expect(s.log.lines.contains { $0.contains("use https://") })
            }
        }
    }
}
