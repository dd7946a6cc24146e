import Basics
import CurlClient
import KeeperConfiguration
import KeeperNode
import NIOCore
import NIOPosix
import TestSupport
import Testing
import WeChatAPI
import WeChatSimulator

@testable import KeeperCore
@testable import KeeperHTTP
@testable import KeeperServer
@testable import WeChatGateway

private let message = "/cgi-bin/message/custom/send?access_token=bot-key"
private let hello = #"{"touser":"u","msgtype":"text","text":{"content":"hello"}}"#

@Suite(.serialized) struct GatewayTests {
    @Test func `a call goes through with the token, and neither side sees the other's credentials`() async throws {
        try await withSimulator { node, wechat in
            let headers = ["Cookie: private", "Wechatmp-Signature: signed"]
            let reply = try await node.post(
                "//cgi-bin/echo?a=%2B+&access_token=\(node.pass())",
                "body",
                key: "bot-key",
                headers: headers
            )
            #expect(reply["target"] == "/cgi-bin/echo?access_token=\(String(repeating: "*", count: 136))&a=%2B+")
            #expect(reply["body"] == "body" && reply.body.contains("signed") && reply.header("X-Wxkeeper-Node") == "a")
            for word in ["private", "bot-key", "content-type"] { #expect(!reply.body.contains(word)) }
            let connections = wechat.connections
            #expect(try await node.get("/cgi-bin/echo?from_appid=wx1", key: "wide-key")["method"] == "GET")
            #expect(wechat.connections == connections)
            let metrics = try await node.get("/metrics", key: "admin-key").body
            #expect(metrics.contains(#"gateway_calls_total{app="wx1",path="/cgi-bin/echo",errcode="0"} 2"#))
            #expect(metrics.contains(#"app_info{app="wx1",name="商城"} 1"#))
        }
    }

    @Test func `what is not allowed gets WeChat's errcode and a log line, and never reaches WeChat`() async throws {
        try await withSimulator { node, wechat in
            let key = try #require(node.server.directory.value.client(id: "bot")?.keys.first)
            let ownKey = node.provider.secret.passKey
            let otherKey = ClusterSecret(Secret("other"), cluster: "test").passKey
            let expired = PassIssuer.sign(
                Pass(app: "wx1", client: "bot", expiry: 1),
                clientKey: key,
                app: nil,
                with: ownKey
            )
            let foreign = PassIssuer.sign(
                Pass(app: "wx1", client: "bot", expiry: .max),
                clientKey: key,
                app: nil,
                with: otherKey
            )
            let credentials: [String: Int] = try await [
                wechat.token(of: "wx1") ?? "": 40001, expired: 42001, foreign: 42001, "shop-key": 48001,
                "far-key": 48001,
                "wide-key": 48001, "bot-key&from_appid=hr": 48001, node.pass("wide") + "&from_appid=hr": 48001,
                "bot-key&access_token=other": 48001,
            ]
            for (credential, errcode) in credentials {
                let reply = try await node.get("/cgi-bin/echo?access_token=\(credential)")
                #expect(reply.status == 200 && reply.errcode == errcode, "\(credential)")
            }
            for _ in 1...3 {
                #expect(try await node.get("/cgi-bin/menu/delete?private", key: "bot-key").errcode == 48001)
            }
            #expect(node.log.lines.count { $0.contains("client bot may not call /cgi-bin/menu/delete") } == 3)
            #expect(!node.log.lines.contains { $0.contains("private") || $0.contains("bot-key") })
            #expect(try await node.get("/token", key: "bot-key").status == 403)
            #expect(wechat.calls.count == 1)
        }
    }

    @Test func `the right to call opens no side doors`() async throws {
        try await withSimulator { node, wechat in
            #expect(try await node.post("/token/refresh", #"{"access_token":"x"}"#, key: "bot-key").status == 403)
            let ticket = "/cgi-bin/ticket/getticket?type=jsapi&access_token="
            #expect(try await node.get(ticket + node.pass("bot")).errcode == 48001)
            #expect(try await node.get(ticket + node.pass("wide")).errcode == 0)
            #expect(try await node.get(ticket + "bot-key").errcode == 48001)
            #expect(try await node.get(ticket + "wide-key&from_appid=wx1").errcode == 0)
            #expect(try await node.get("/cgi-bin/echo", key: "far-key").errcode == 48001)
            #expect(try await node.get("/sns/component/jscode2session").errcode == 48001)
            #expect(try await node.get("/token/refesh", key: "slow-key").status == 404)
            try await eventually("the limit") { try await node.get("/a.b/c", key: "slow-key").errcode == 45011 }
            #expect(wechat.calls.count == 1)
        }
    }

    @Test func `one client fills neither the log nor the metrics`() async throws {
        try await withSimulator { node, _ in
            let wire = try await node.connect()
            for number in 0..<110 { _ = try await wire.ask(http("GET /cgi-bin/media/\(number)", key: "bot-key")) }
            for _ in 0..<200 { _ = try await wire.ask(http("GET /a/b?access_token=far-key")) }
            #expect(node.server.gateway.callCounts.count == 101 && node.log.lines.count < 200)
        }
    }

    @Test func `a call in flight outlasts strangers and delays a shutdown`() async throws {
        var limits = ConnectionLimits()
        limits.count = 4
        try await withRawWeChat("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}", limits: limits) { node in
            let wire = try await node.connect()
            wire.write(http("POST \(message)", ["Content-Length: 2", "X: " + String(repeating: "x", count: 4000)]))
            try await eventually("the call") { node.server.gateway.callsInFlight == 1 }
            var crowd: [Wire] = []
            for _ in 0..<10 { crowd.append(try await node.connect()) }
            try await eventually("evictions") { crowd.count { $0.channel.isActive } < 4 }
            let shutdown = Task {
                try await node.server.waitForCalls()
                return node.server.gateway.callsInFlight
            }
            try await Task.sleep(for: .seconds(2.5))
            #expect(try await wire.ask("{}").body == "{}")
            #expect(try await shutdown.value == 0)
        }
    }

    @Test func `an early refusal in chunks ends an upload, and two lengths are no answer`() async throws {
        try await withRawWeChat("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n") {
            node throws in
            #expect(try await node.upload(Array(repeating: 0, count: 20 << 20), isChunked: false) == "{}")
        }
        try await withRawWeChat("HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n{}") { node throws in
            #expect(try await node.post(message, hello).status == 504)
        }
    }

    @Test func `an error page that quotes the start of the token does not show it`() async throws {
        try await withRawWeChat("HTTP/1.1 404 Not Found\r\nContent-Length: 18\r\n\r\n=0123456789abcdef.") {
            node throws in
            node.provider.setToken("0123456789abcdefghij", of: "wx1")
            #expect(try await node.post(message, hello).body == "=****************.")
        }
    }

    @Test func `a caller's 404 does not move the gateway to another domain`() async throws {
        try await SimulatorServer.run(apps: []) { spare in
            let missing = "HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
            try await withRawWeChat(missing, fallback: spare.url) { node throws in
                for _ in 1...2 { #expect(try await node.post(message, hello).status == 404) }
            }
        }
    }

    @Test func `a pass ends with the key that fetched it`() async throws {
        try await withSimulator { node, _ in
            var configuration = node.server.directory.value.configuration
            let bot = try #require(configuration.clients.firstIndex { $0.id == "bot" })
            configuration.clients[bot].keys += Client(defaultKey: Secret("new-key")).keys
            node.server.reload(configuration)
            let (old, new) = try await (node.pass("bot"), node.pass("new"))
            configuration.clients[bot].keys.removeFirst()
            node.server.reload(configuration)
            #expect(try await node.get("/cgi-bin/echo?access_token=\(old)").errcode == 42001)
            #expect(try await node.get("/cgi-bin/echo?access_token=\(new)")["method"] == "GET")
        }
    }

    @Test(arguments: [(100, false), (200_000, false), (700_000, true), (20 << 20, false), (21 << 20, false)])
    func `a dead token is replaced, and a body of up to 20 MB sent again`(size: Int, isChunked: Bool) async throws {
        try await withSimulator { node, wechat in
            let body = Crypto.randomBytes(size)
            node.provider.setToken("dead-token", of: "wx1")
            node.provider.with { $0.isHolding = true }
            async let first = node.upload(body, isChunked: isChunked)
            try await eventually("the report") { node.provider.with { !$0.requests.isEmpty } }
            node.provider.setToken(wechat.token(of: "wx1") ?? "", of: "wx1")
            node.provider.with { $0.isHolding = false }
            var reply = try await first
            if size > 20 << 20 {
                #expect(reply.contains("40001"))
                reply = try await node.upload(body, isChunked: isChunked)
            }
            #expect(reply.contains(Crypto.sha256(body).hex))
        }
    }

    @Test func `a call is repeated only after a token error, with another token, once`() async throws {
        try await withSimulator { node, wechat in
            func attempts(after fault: SimulatedFault.Kind) async throws -> Int {
                let before = wechat.calls.count
                wechat.clearFaults()
                wechat.arm(SimulatedFault(fault, endpoint: .message, times: 9))
                _ = try await node.post(message, hello)
                return wechat.calls.count - before
            }
            #expect(try await attempts(after: .error(-1)) == 1)
            #expect(try await attempts(after: .status(502)) == 1)
            #expect(try await attempts(after: .error(42001)) == 2)
            let current = try node.server.tokens.reading(of: node.server.directory.value.configuration.apps[0])
                .credential
            node.provider.with {
                $0.answer = .token(.init(credential: current, time: .origin, isRefreshed: false, isStillValid: true))
            }
            #expect(try await attempts(after: .error(40001)) == 1)
        }
    }

    @Test func `100 cuts after delivery on a kept connection give 504, and never a second message`() async throws {
        try await withSimulator { node, wechat in
            for _ in 1...100 {
                _ = try await node.get("/cgi-bin/echo", key: "bot-key")
                wechat.arm(SimulatedFault(.resetAfter, endpoint: .message, times: 1))
                let reply = try await node.post(message, hello)
                #expect(reply.status == 504 && reply.errcode == 504 && reply.errmsg.contains("may have been done"))
            }
            #expect(wechat.messages == ["hello": 100])
            // A request without a body is the easiest for libcurl to send again.
            _ = try await node.get("/cgi-bin/echo", key: "bot-key")
            wechat.arm(SimulatedFault(.resetAfter, endpoint: .echo, times: 1))
            #expect(try await node.get("/cgi-bin/echo", key: "bot-key").status == 504)
        }
    }

    @Test func `a call that was not sent gets -1, and one over the limit 45011`() async throws {
        try await TestServer.with(yaml("base-url: 'http://127.0.0.1:1'")) { node in
            let reply = try await node.post(message, hello)
            #expect(reply.status == 200 && reply.errcode == -1)
            try await eventually("the limit") { try await node.get("/cgi-bin/echo", key: "slow-key").errcode == 45011 }
        }
    }

    @Test func `a download arrives unchanged, or visibly broken`() async throws {
        try await withSimulator { node, wechat in
            let request = try node.request("/cgi-bin/media/get?media_id=3000000")
            let picture = try await CurlClient.shared.send(request, timeout: .seconds(60))
            #expect(Crypto.sha256(picture.body) == Crypto.sha256(SimulatedPicture.bytes(count: 3_000_000)))
            #expect(picture.header("Content-Type") == "image/jpeg" && picture.header("Content-Length") == "3000000")
            wechat.arm(SimulatedFault(.truncated, endpoint: .download))
            let error = await #expect(throws: CurlError.self) {
                try await CurlClient.shared.send(request, timeout: .seconds(60))
            }
            #expect(error?.cause == .response)
        }
    }

    @Test func `a caller that does not read holds WeChat back, and frees everything by leaving`() async throws {
        try await withSimulator { node, wechat in
            let request = try node.request("/cgi-bin/media/get?media_id=150000000")
            var stream: CurlStream? = try await CurlClient.shared.open(request, before: .now + .seconds(60))
            _ = try await stream?.read()
            try await Task.sleep(for: .seconds(1))
            stream = nil
            try await eventually("the call's end") {
                node.server.gateway.callsInFlight == 0 && wechat.calls.last?.end != nil
            }
            #expect(wechat.calls.last?.ending == .abandoned)
        }
    }

    @Test func `a refused address raises the alarm until a call succeeds`() async throws {
        try await withSimulator { node, wechat in
            wechat.arm(
                SimulatedFault(
                    .body(#"{"errcode":60020,"errmsg":"from ip: 203.0.113.7, more"}"#),
                    endpoint: .message,
                    times: 1
                )
            )
            #expect(try await node.post(message, hello).errcode == 60020)
            #expect(
                node.provider.with { $0.addressRefusals[AppID("wx1")]?.weChatError?.address?.text } == "203.0.113.7"
            )
            _ = try await node.post(message, hello)
            #expect(node.provider.with { $0.addressRefusals.isEmpty })
        }
    }

    @Test func `a TLS connection that WeChat closed while idle costs no call`() async throws {
        try await withNginx(keepAlive: "1ms") { node, port in
            let closeWait = ":\([UInt8(port >> 8), UInt8(port & 255)].hex.uppercased()) 08 "
            _ = try await node.post(message, hello)
            try await eventually("nginx to close") {
                try await Finished(running: "cat", ["/proc/net/tcp"]).output.contains(closeWait)
            }
            #expect(try await node.post(message, hello).body.hasPrefix("reached"))
        }
    }

    @Test func `no mutated request gets further than it may, of 10 000 in a long run`() async throws {
        try await withNginx(keepAlive: "600s") { node, _ in
            let passes = try await [node.pass("bot"), node.pass("wide")]
            let passed = try await withThrowingTaskGroup(of: Int.self) { group in
                for seed in 0..<10 {
                    group.addTask {
                        try await sendMutations(to: node, pass: passes[seed % 2], isWide: seed % 2 == 1, seed: seed)
                    }
                }
                return try await group.reduce(0, +)
            }
            #expect(passed > 50)
        }
    }

    /// Returns how many requests reached nginx, which judges what each path means.
    private func sendMutations(to node: TestServer, pass: String, isWide: Bool, seed: Int) async throws -> Int {
        let never = [
            "/sns/component/a", "/cgi-bin/clear_quota", "/cgi-bin/token", "/cgi-bin/stable_token",
            "/cgi-bin/component/a",
            "/cgi-bin/service/a", "/cgi-bin/openapi/rid/get",
        ]
        let starts = [
            "", "", "", "/", "/.", "/cgi-bin/message", "/cgi-bin/message/../..", "/cgi-bin/message/%2e%2e%2f%2E.",
        ]
        let pieces = [
            "/", "/../", "/./", "%2f", "%00", "%0d%0a", ";", "\\", "#", "?", "&", "\u{212A}", "&access_token=x&",
            ";access_token=x", "&Access%5Ftoken=x&", "&from_appid=hr&",
        ]
        var (random, passed, wire) = (SplitMix64(seed: UInt64(seed)), 0, try await node.connect())
        func pick<Item>(_ items: some Collection<Item>) -> Item { items.randomElement(using: &random)! }
        for _ in 0..<(isLongRun ? 1000 : 100) {
            let path = pick(starts) + pick(never + ["/cgi-bin/message/send", "/cgi-bin/menu/delete"])
            var parts: [[String]] = [path, "?access_token=", pass, "&a=b"].map { $0.map(String.init) }
            for _ in 0...pick([0, 0, 1, 2]) {
                let part = pick([0, 0, 0, 1, 2, 3, 3])
                let index = pick(parts[part].indices)
                let old = parts[part][index]
                parts[part][index] = pick([
                    old.uppercased(), "%" + old.utf8.hex, "", "0", old + pick(pieces), pick(pieces),
                ])
            }
            let target = parts.joined().joined()
            let reply = try await wire.ask(http("GET \(target)"))
            if reply.header("Connection") == "close" { wire = try await node.connect() }
            try #require(!reply.body.contains("token-wx1") && reply.status < 500, "\(target)")
            guard reply.header("Server") != nil else { continue }
            let seen = reply.body.split(separator: " ").map(String.init)
            try #require(seen.count == 3 && target.percentDecoded.contains(pass), "\(target)")
            try #require(
                isWide ? !never.contains(seen[1].lowercased()) : seen[1].hasPrefix("/cgi-bin/message/"),
                "\(target)"
            )
            let fields = seen[2].split { "&;".contains($0) }.map { $0.percentDecoded.lowercased() }
            try #require(fields.filter { $0.hasPrefix("access_token=") } == ["access_token=*********"], "\(target)")
            passed += 1
        }
        return passed
    }

    private func yaml(_ wechat: String) -> String {
        let clients = [
            "bot": "apps: [wx1], calls: [/cgi-bin/message/, /cgi-bin/media/, /cgi-bin/echo]", "wide": "apps: all",
            "far": "apps: [wx1], from: [10.0.0.0/8]", "slow": "apps: [wx1], limits: { calls: 1/s }",
        ]
        return TestServer.yaml + clients.map { TestServer.client($0, "can: [call, refresh], \($1)") }.joined()
            + "wechat: { \(wechat) }"
    }

    private func withSimulator(_ body: (TestServer, SimulatorServer) async throws -> Void) async throws {
        try await SimulatorServer.run(apps: [SimulatedApp(id: "wx1", secret: TestServer.appSecret)]) { wechat in
            try await TestServer.with(yaml("base-url: '\(wechat.url)'")) { node in
                let configuration = node.server.directory.value.configuration
                _ = try await WeChatAPI(WeChatRoute(configuration)).fetch(
                    configuration.apps[0],
                    .stable,
                    before: .now + .seconds(60)
                )
                node.provider.setToken(try #require(wechat.token(of: "wx1")), of: "wx1")
                try await body(node, wechat)
            }
        }
    }

    /// WeChat as a server that sends `response` on every connection, and never reads.
    private func withRawWeChat(
        _ response: String,
        fallback: String = "http://127.0.0.1:1",
        limits: ConnectionLimits = ConnectionLimits(),
        _ body: (TestServer) async throws -> Void
    ) async throws {
        let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .childChannelOption(.autoRead, value: false)
            .childChannelInitializer { channel in
                channel.writeAndFlush(ByteBuffer(string: response), promise: nil)
                channel.parent?.closeFuture.whenComplete { _ in channel.close(promise: nil) }
                return channel.eventLoop.makeSucceededVoidFuture()
            }
            .bind(host: "127.0.0.1", port: 0).get()
        defer { listener.close(promise: nil) }
        let urls = "base-url: 'http://127.0.0.1:\(listener.localAddress?.port ?? 0)', fallback-urls: ['\(fallback)']"
        try await TestServer.with(yaml(urls), limits: limits, body)
    }

    /// WeChat as a real web server with TLS, which answers with the normalised path and the query.
    private func withNginx(keepAlive: String, _ body: (TestServer, _ port: Int) async throws -> Void) async throws {
        try await Sandbox.with { sandbox in
            let (port, tls) = try await (sandbox.port(), Certificate.make(in: sandbox))
            let folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map { "\($0)_temp_path temp;" }.joined()
            let settings = """
                daemon off; master_process off; pid nginx.pid; events {}
                http { \(folders) access_log off; keepalive_timeout \(keepAlive);
                  server { listen 127.0.0.1:\(port) ssl; ssl_certificate \(tls.path); ssl_certificate_key \(tls.keyPath);
                    return 200 'reached $uri $args'; } }
                """
            let file = try sandbox.write(settings, to: "nginx.conf")
            let nginx = try await sandbox.start("nginx", ["-p", sandbox.path, "-c", file, "-e", "stderr"])
            try await nginx.waitUntil("nginx to listen") { (try? readFile(sandbox.path + "/nginx.pid")) != nil }
            try await TestServer.with(yaml("base-url: 'https://127.0.0.1:\(port)', ca: \(tls.path)")) {
                try await body($0, port)
            }
        }
    }
}

extension TestServer {
    /// The key ends in a newline, as it does when read from a file.
    fileprivate func pass(_ client: String = "bot") async throws -> String {
        try #require(
            await get("/cgi-bin/token?grant_type=client_credential&appid=wx1&secret=\(client)-key%0A")["access_token"]
        )
    }

    fileprivate func request(_ target: String) throws -> CurlRequest {
        CurlRequest(try HTTPURL(url + target), headers: ["Authorization": "Bearer bot-key"])
    }

    fileprivate func upload(_ body: [UInt8], isChunked: Bool) async throws -> String {
        var request = try request("/cgi-bin/media/upload?type=file&sha256=1")
        (request.method, request.remainder) = ("POST", isChunked ? .unknown : .bytes(body.count))
        let stream = try await CurlClient.shared.open(request, before: .now + .seconds(120))
        _ = await stream.write(body, isLast: true)
        return try await stream.read(atLeast: 1000).text
    }
}
