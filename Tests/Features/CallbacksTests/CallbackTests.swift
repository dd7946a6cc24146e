import Basics
import FoundationEssentials
import NIOCore
import NIOEmbedded
import NIOHTTP1
import NIOPosix
import TestSupport
import Testing

@testable import Alarms
@testable import Callbacks
@testable import HTTPServer
@testable import KeeperServer
@testable import ServerFixtures

@Suite(.throttled) struct CallbackTests {
    private static let aesKey = String(repeating: "A", count: 43)

    private static func configuration(node: String = "") -> String {
        """
        node: { id: a, \(node) }
        apps:
          - appid: wx1
            secret: { value: the-secret-of-the-app }
            callback: { token: { value: AAAAA }, aes-key: { value: \(aesKey) }, subscribers: [] }
          - { appid: wx2, secret: { value: the-secret-of-the-app } }
        clients: [{ id: root, key: { value: the-key-of-the-admin }, can: [admin] }]
        """
    }

    private let check =
        "/callback/wx1?timestamp=1714036504&nonce=1514711492&signature=f464b24fc39322e44b38aa78f5edd27bd1441696&echostr=42"

    private let largeHead = http(
        "POST /callback/wx1?timestamp=1&nonce=1&msg_signature=0",
        ["Content-Length: 100000", "Expect: 100-continue"]
    )

    /// Fills all the large-body slots for this address.
    ///
    /// The slots are held until the returned connections close.
    private func stallLargeBodies(on node: TestServer) async throws -> [TestConnection] {
        var connections: [TestConnection] = []
        for _ in 0..<8 {
            let connection = try await node.connect()
            connection.write(largeHead)
            #expect(try await connection.reply().status == 100)
            connections.append(connection)
        }
        return connections
    }

    @Test func `URL verification returns only the echo string`() async throws {
        try await TestServer.with(Self.configuration()) { node in
            let reply = try await node.get(check)

            #expect(reply.status == 200 && reply.body == "42")
            #expect(reply.header("Content-Type") == "text/plain; charset=utf-8")
        }
    }

    @Test(arguments: [10, 150_000])
    func `a genuine push is acknowledged and counted, and its content is not logged`(size: Int) async throws {
        try await TestServer.with(Self.configuration()) { node in
            let reply = try await push("<xml>confidential\(String(repeating: "x", count: size))</xml>", to: node)

            #expect(reply.status == 200 && reply.body == "success")
            let metrics = try await node.get("/metrics", key: "the-key-of-the-admin").body
            #expect(metrics.contains(#"wxkeeper_requests_total{client="",kind="push",outcome="served"} 1"#))
            #expect(!node.log.lines.joined().contains("confidential"))
        }
    }

    @Test func `a rejected push can page only if WeChat has just signed it`() async throws {
        try await TestServer.with(Self.configuration()) { node in
            _ = try await push(to: node, token: "BBBBB")
            _ = try await push(to: node, age: 1000 * 86_400)
            _ = try await node.post(check, "<xml/>")
            _ = try await push(to: node, at: "wxnone")
            #expect(node.failures.keys.map(\.canPage) == [false, false])

            _ = try await push(to: node, aesKey: String(repeating: "B", count: 43))
            #expect(node.failures.keys.contains { $0.canPage })
        }
    }

    @Test func `all rejections get the same response, and the log records the cause`() async throws {
        try await TestServer.with(Self.configuration()) { node in
            let replies = [
                try await push(to: node, at: "wx2"),
                try await push(to: node, at: "wxnone"),
                try await push(to: node, token: "BBBBB"),
                try await push(to: node, aesKey: String(repeating: "B", count: 43)),
                try await push(to: node, receiver: "wx2"),
                try await push(to: node, age: 5 * 3600),
                try await node.post("/callback/wx1", "<xml/>"),
            ]

            #expect(Set(replies.map(\.status)) == [403])
            #expect(Set(replies.map(\.body)).count == 1)
            for cause in ["no callback", "invalid signature", "decrypted", "another account", "timestamp", "format"] {
                #expect(node.log.lines.joined().contains(cause))
            }
        }
    }

    @Test func `stalled large bodies do not block a normal push`() async throws {
        try await TestServer.with(Self.configuration()) { node in
            let stalled = try await stallLargeBodies(on: node)

            #expect(try await push(to: node).status == 200)
            #expect(stalled.allSatisfy { $0.unreadText.isEmpty })
        }
    }

    @Test func `a large push evicts a stalled body from its slot`() async throws {
        try await TestServer.with(Self.configuration()) { node in
            let stalled = try await stallLargeBodies(on: node)

            #expect(try await push("<xml>\(String(repeating: "x", count: 20_000))</xml>", to: node).status == 200)
            #expect(try await stalled[0].reply().status == 503)
        }
    }

    @Test func `a push whose body ends just as it times out closes the connection`() async throws {
        try await TestServer.with(Self.configuration()) { node in
            let server = node.server.http.mainPort.makeChannel()
            let channel = NIOAsyncTestingChannel()
            try await channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1))
            let routed = try await channel.testingEventLoop.executeInContext {
                let routed = server.setup(channel: channel, logger: node.log.logger)
                try channel.pipeline.syncOperations.addHandler(RequestEndDropper())
                return routed
            }

            let request = http("POST /callback/wx1?timestamp=1&nonce=1&msg_signature=0", [Requests.chunked]) + chunk("")
            try await channel.writeInbound(ByteBuffer(string: request))
            async let _ = server.handle(value: routed.get(), logger: node.log.logger)

            let head = String(buffer: try await channel.waitForOutboundWrite())
            #expect(head.hasPrefix("HTTP/1.1 503"))
            #expect(head.contains("Connection: close"))
        }
    }

    @Test(.enabled(if: isLongRun, "needs --long"))
    func `the number of pushes held without a response is limited`() async throws {
        try await TestServer.with(Self.configuration()) { node in
            var stalled = try await stallLargeBodies(on: node)
            for _ in 0..<257 {
                let connection = try await node.connect()
                connection.write(largeHead)
                stalled.append(connection)
            }
            try await eventually("one is rejected at once", within: .seconds(5)) {
                stalled.suffix(257).contains { $0.unreadText.hasPrefix("HTTP/1.1 503") }
            }
            extendLifetime(stalled)
        }
    }

    @Test func `a push that cannot be stored gets no response until WeChat times out`() async throws {
        let yaml = Self.configuration().replacing("subscribers: []", with: "subscribers: [{ id: a, client: root }]")
        try await TestServer.with(yaml) { node in
            let start = ContinuousClock.now
            let reply = try await push(to: node)

            #expect(reply.status == 503)
            #expect(.now - start > .seconds(5))
        }
    }

    @Test func `an oversized body is rejected without being read`() async throws {
        try await TestServer.with(Self.configuration()) { node in
            let reply = try await node.send(http("POST /callback/wx1", ["Content-Length: 600000"]))

            #expect(reply.status == 413)
        }
    }

    @Test(arguments: ["wxnone?timestamp=1&nonce=1&msg_signature=0", "wx1", "wx1?msg_signature=0"])
    func `a push with a wrong app or query is rejected before its body arrives`(target: String) async throws {
        try await TestServer.with(Self.configuration()) { node in
            let reply = try await node.send(http("POST /callback/\(target)", ["Content-Length: 16000"]))

            #expect(reply.status == 403)
        }
    }

    @Test func `the public port runs on its own thread and serves no authenticated route`() async throws {
        try await Sandbox.with { sandbox in
            let port = try sandbox.port()
            try await TestServer.with(Self.configuration(node: "public: '127.0.0.1:\(port)'")) { node in
                let publicNode = TestServer(
                    server: node.server,
                    fake: node.fake,
                    log: node.log,
                    port: port,
                    services: node.services
                )
                try await eventually("it listens") { (try? await publicNode.get("/livez"))?.status == 200 }

                // The `/livez` handler was the last to read the state.
                let handlerLoop = try #require(node.fake.with { $0.lastReadEventLoop })
                #expect(!MultiThreadedEventLoopGroup.singleton.makeIterator().contains { $0 === handlerLoop })

                #expect(try await publicNode.get(check).body == "42")
                let query = "?appid=wx1&secret=the-key-of-the-admin&grant_type=client_credential"
                let others = node.server.http.routes.map(\.path).filter { !$0.hasPrefix("/callback") && $0 != "/livez" }
                for path in others + ["/cgi-bin/menu/get", "/sns/userinfo", "/callback"] {
                    let target = path.replacing("{name}", with: "root") + query
                    #expect(try await publicNode.get(target, key: "the-key-of-the-admin").status == 404, "\(path)")
                }
            }
        }
    }

    private func push(
        _ message: String = "<xml/>",
        to node: TestServer,
        at appid: String = "wx1",
        token: String = "AAAAA",
        aesKey: String = aesKey,
        receiver: String = "wx1",
        age: Int = 0,
        from address: String? = nil
    ) async throws -> Reply {
        let cipher = try #require(CallbackCipher(aesKey: Secret(aesKey)))
        let ciphertext = cipher.encrypt(Array(message.utf8), for: receiver, random: Crypto.randomBytes(16))
        let timestamp = Int(Date.now.timeIntervalSince1970) - age
        let signature = Crypto.sha1([token, "\(timestamp)", "1", ciphertext].sorted().joined().utf8).hex
        let target = "/callback/\(appid)?timestamp=\(timestamp)&nonce=1&msg_signature=\(signature)"
        let headers = address.map { ["X-Forwarded-For: \($0)"] } ?? []
        return try await node.post(target, "<xml><Encrypt>\(ciphertext)</Encrypt></xml>", headers: headers)
    }
}

/// Hides the end of a request from the router, which then times out although the connection has the whole body.
private final class RequestEndDropper: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .end = unwrapInboundIn(data) { return }
        context.fireChannelRead(data)
    }
}
