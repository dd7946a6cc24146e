import Gateway
import HTTPServer
import KeeperCore
import NIOCore
import ServiceLifecycle
import TestSupport
import Testing

@testable import KeeperServer
@testable import ServerFixtures

@Suite(.throttled) struct ShutdownTests {
    @Test func `a draining node disables keep-alive`() async throws {
        try await TestServer.with { node in
            node.fake.with { $0.snapshot.node.me.isDraining = true }
            let reply = try await node.send(Requests.read)
            #expect(reply.header("Connection") == "close")
        }
    }

    @Test func `a shutdown closes idle connections, and finishes requests`() async throws {
        try await TestServer.with { node in
            let idle = try await node.connect()
            #expect(try await idle.send(Requests.read).status == 200)
            node.fake.holdRefreshes()
            let busy = try await node.connect()
            busy.write(Requests.report)
            try await node.fake.waitForRefreshRequest()

            await node.services.triggerGracefulShutdown()
            try await idle.waitUntilClosed()
            node.fake.releaseRefreshes()
            #expect(try await busy.reply().status == 200)
        }
    }

    @Test func `a new connection may still send its first request`() throws {
        try EmbeddedConnection.with { caller in
            caller.fire(ChannelShouldQuiesceEvent())
            caller.wait(.milliseconds(900))
            caller.send(Requests.read)

            let reply = try #require(caller.takeReply())
            #expect(reply.status == 200)
            #expect(reply.header("Connection") == "close")
            #expect(!caller.isOpen)
        }
    }

    @Test func `a silent new connection delays shutdown by one second`() throws {
        try EmbeddedConnection.with { caller in
            caller.fire(ChannelShouldQuiesceEvent())
            caller.expectToClose(after: .seconds(1))
        }
    }

    @Test func `a rejected upload does not delay shutdown`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(http("POST /cgi-bin/media/upload", ["Content-Length: 1000000"]))
            caller.respond()
            caller.fire(ChannelShouldQuiesceEvent())
            #expect(!caller.isOpen)
        }
    }

    @Test func `a call that is still uploading survives eviction and shutdown`() async throws {
        let response = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"
        try await TestServer.withStalledWeChat(sending: response, limits: .connections(4)) { node in
            let call = try await node.connect()
            call.write(http("POST \(TestServer.messageTarget)", ["Content-Length: 2"]))
            try await eventually("the call begins") { node.server.gateway.callsInFlight == 1 }
            let flood = try await node.connect(times: 10)
            try await eventually("the flood is evicted") { flood.count(where: \.isOpen) < 4 }

            node.server.http.closeUnauthenticatedConnections()
            try await eventually("the flood is closed") { !flood.contains(where: \.isOpen) }
            await node.services.triggerGracefulShutdown()
            #expect(try await call.send("{}").body == "{}")
        }
    }
}
