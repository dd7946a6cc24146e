import Localization
import NIOCore
import NIOEmbedded
import TestSupport
import Testing

@testable import HTTPServer
@testable import KeeperServer
@testable import ServerFixtures

/// Tests which connections are evicted when the limit is reached.
@Suite(.throttled) struct EvictionTests {
    @Test func `calls in flight are neither evicted nor repeated while rejected uploads pile up`() async throws {
        try await TestServer.withScriptedWeChat(limits: .connections(8)) { node, wechat in
            wechat.holdResponses()
            let calls = try await node.connect(times: 6)
            for call in calls {
                call.write(http("POST \(TestServer.messageTarget)", body: "{}"))
            }
            try await eventually("the calls reach WeChat") { wechat.targets.count == calls.count }

            let rejectedUpload = http(
                "POST /cgi-bin/media/upload",
                key: "shop-key-for-testing",
                ["Content-Length: 66000"]
            )
            var uploads: [TestConnection] = []
            for _ in 0..<30 {
                let upload = try await node.connect(as: .uploading)
                #expect(try await upload.send(rejectedUpload + "x").errcode == 48001)
                uploads.append(upload)
            }
            #expect(node.server.resources.connections.count <= 8)

            wechat.releaseResponses()
            for call in calls {
                #expect(try await call.reply().body == "{}")
            }
            #expect(wechat.targets.count == calls.count)
            extendLifetime(uploads)
        }
    }

    @Test func `other clients are served while one client and a connection flood fill the table`() async throws {
        try await TestServer.with(limits: .connections(32)) { node in
            // These two are the oldest, so a plain LRU policy would close them first.
            let idleClient = try await node.connect()
            #expect(try await idleClient.send(Requests.read).status == 200)
            let otherAddress = try await node.connect(from: "127.0.0.2")

            let greedy = try await node.connect(times: 28)
            for connection in greedy {
                _ = try await connection.send(http("GET /token", key: "watcher-key-for-testing"))
            }
            var flood = try await node.connect(times: 100)
            let newcomer = try await node.connect()
            flood += try await node.connect(times: 6)
            // Connections are accepted in order, so the server has now seen the whole flood.
            _ = try await node.get("/livez")

            #expect(try await newcomer.send(http("GET /token", key: "corp-key-for-testing")).status == 200)
            #expect(try await idleClient.send(Requests.read).status == 200)
            #expect(try await otherAddress.send(http("GET /livez")).status == 200)
            extendLifetime(greedy)
            extendLifetime(flood)
        }
    }

    @Test(arguments: ["", "GET /", http("POST /cgi-bin/token", ["Content-Length: 4000"])])
    func `unauthenticated connections are evicted first`(unfinishedRequest: String) async throws {
        try await TestServer.with(limits: .connections(16)) { node in
            let client = try await node.connect()
            #expect(try await client.send(Requests.read).status == 200)

            var flood: [TestConnection] = []
            for _ in 0..<40 {
                let connection = try await node.connect()
                connection.write(unfinishedRequest)
                flood.append(connection)
            }
            try await eventually("the flood is evicted") { flood.count(where: \.isOpen) < 16 }

            #expect(try await client.send(Requests.read).status == 200)
            #expect(try await node.get("/livez").status == 200)
        }
    }

    @Test func `a client's new connection evicts its oldest one`() async throws {
        try await TestServer.with(limits: .connections(4)) { node in
            var connections: [TestConnection] = []
            for _ in 0..<20 {
                let connection = try await node.connect()
                #expect(try await connection.send(Requests.read).status == 200)
                connections.append(connection)
            }
            try await connections[0].waitUntilClosed()
        }
    }

    @Test func `the oldest unauthenticated connections are evicted if each address has one`() throws {
        let loop = EmbeddedEventLoop()
        let table = ConnectionTable(limit: 16)
        var channels: [EmbeddedChannel] = []
        for host in 1...100 {
            let channel = EmbeddedChannel(loop: loop)
            channel.connect(to: try SocketAddress(ipAddress: "10.0.0.\(host)", port: 1), promise: nil)
            _ = table.add(Connection(channel))
            channels.append(channel)
            loop.advanceTime(by: .milliseconds(1))
        }

        #expect(channels.indices.filter { channels[$0].isActive } == Array(84..<100))
        for channel in channels {
            _ = try channel.finish(acceptAlreadyClosed: true)
        }
    }

    @Test(arguments: [(65_536, 128), (1024, 20), (16, 1)])
    func `an accept batch is a sixteenth of the limit, and at most 128`(descriptors: Int, accepted: Int) {
        #expect(ConnectionLimits(ResourceBudget(descriptors: descriptors)).acceptsPerTick == accepted)
    }

    @Test(arguments: [["X-Long: " + String(repeating: "x", count: 4000)], (0..<90).map { "X-\($0): x" }])
    func `only a quarter of the connections may hold a large head`(headers: [String]) async throws {
        // Use long timeouts, so that only eviction can close a connection.
        var limits = ConnectionLimits.connections(32)
        limits.head = .seconds(3600)
        limits.transfer = .seconds(3600)

        try await TestServer.with(limits: limits) { node in
            let small = try await node.connect(times: 8)
            let large = try await node.connect(times: 16)
            for connection in small {
                connection.write(http("POST /login", ["Content-Length: 100"]))
            }
            for connection in large {
                connection.write(http("POST /login", headers + ["Content-Length: 100"]))
            }

            try await eventually("the excess connections are closed") { large.count(where: \.isOpen) <= 8 }
            #expect(small.allSatisfy { $0.isOpen })
        }
    }

    @Test func `no call begins on a connection that is being evicted`() throws {
        try EmbeddedConnection.with { caller in
            #expect(caller.connection.markForEviction())
            let failure = #expect(throws: APIError.self) { try caller.connection.keepOpen(holding: nil) }
            #expect(failure?.errcode == -1)
            #expect(failure?.message.code == "http.connection-closing")
        }
    }

    @Test func `an early response to an upload releases its slot and allows eviction`() throws {
        let slots = Slots(total: 1, perHolder: 1)
        try EmbeddedConnection.with { caller in
            caller.send(http("POST /cgi-bin/media/upload", ["Content-Length: 1000000"]))
            try caller.connection.keepOpen(holding: slots.take(for: "bot"))
            caller.respond()

            #expect(caller.isOpen)
            #expect(slots.count == 0)
            #expect(caller.connection.markForEviction())
        }
    }
}
