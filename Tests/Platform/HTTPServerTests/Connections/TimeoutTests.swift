import NIOCore
import NIOEmbedded
import TestSupport
import Testing

@testable import HTTPServer
@testable import KeeperServer
@testable import ServerFixtures

/// How long a connection may stay in each phase, with the real limits and a fake clock.
@Suite struct TimeoutTests {
    private let limits = ConnectionLimits()
    private let upload = http("POST /cgi-bin/media/upload", ["Content-Length: 1000000"])

    @Test func `the idle timeout exceeds a load balancer's and restarts with each read`() throws {
        try EmbeddedConnection.with { caller in
            caller.wait(.seconds(619))
            caller.send(Requests.read)
            #expect(caller.takeReply()?.status == 200)
            caller.expectToClose(after: .seconds(620))
        }
    }

    @Test func `a connection that was reset before it was accepted is closed unread`() throws {
        try EmbeddedConnection.withServer { server in
            let channel = EmbeddedChannel()
            try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
            channel.remoteAddress = nil

            _ = server.http.mainPort.makeChannel().setup(channel: channel, logger: LogRecorder().logger)

            #expect(!channel.isActive)
            _ = try channel.finish(acceptAlreadyClosed: true)
        }
    }

    @Test func `a stray CRLF neither starts a request nor resets the idle timeout`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(Requests.read + "\r\n")
            caller.expectToClose(after: limits.idle, sendingEverySecond: "\r\n")
        }
    }

    @Test func `trickling a head does not extend its timeout`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(Requests.read)
            caller.send("GET /")
            caller.expectToClose(after: limits.head, sendingEverySecond: "x")
        }
    }

    @Test func `trickling a pipelined head does not extend its timeout`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(Requests.read + "GET /")
            caller.send("x")
            caller.expectToClose(after: limits.head, sendingEverySecond: "x")
        }
    }

    @Test func `trickling a small body does not extend its timeout`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(http("POST /cgi-bin/token", ["Content-Length: 4000"]))
            caller.expectToClose(after: limits.transfer, sendingEverySecond: "x")
        }
    }

    @Test func `an upload to WeChat times out with an error only when it stalls`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(upload)
            try caller.connection.keepOpen(holding: nil)
            caller.trickle(times: 100, every: .seconds(20))
            #expect(caller.isOpen)

            caller.wait(.seconds(120))
            #expect(!caller.isOpen)
            #expect(caller.router.hasError)
        }
    }

    @Test func `a rejected upload times out only when it stalls`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(upload)
            caller.respond()
            #expect(caller.socket.isOutputClosed)

            caller.trickle(times: 100, every: .seconds(20))
            caller.expectToClose(after: limits.transfer)
        }
    }

    @Test func `a malformed upload cannot keep the router waiting by sending more`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(http("POST /cgi-bin/media/upload", [Requests.chunked]) + "no chunk\r\n")
            caller.expectToClose(after: limits.transfer, sendingEverySecond: "x")
            #expect(caller.router.hasError)
        }
    }

    @Test func `a call may take as long as the gateway allows`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(http("GET /cgi-bin/media/get"))
            try caller.connection.keepOpen(holding: nil)
            caller.wait(.hours(1))
            caller.respond()

            #expect(caller.takeReply()?.status == 200)
            caller.expectToClose(after: limits.idle)
        }
    }

    @Test func `a connection times out if the router never responds`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(Requests.report)
            caller.expectToClose(after: limits.idle)
        }
    }

    @Test func `a connection times out if its response is never read`() throws {
        try EmbeddedConnection.with { caller in
            caller.socket.isFull = true
            caller.send(Requests.read)
            caller.expectToClose(after: limits.transfer)
        }
    }

    @Test func `a download times out only when the client stops reading`() throws {
        try EmbeddedConnection.with { caller in
            caller.send(http("GET /cgi-bin/media/get"))
            try caller.connection.keepOpen(holding: nil)
            caller.beginResponse()
            for _ in 0..<100 {
                caller.setWritable(false)
                caller.wait(.seconds(20))
                caller.setWritable(true)
            }
            caller.setWritable(false)
            caller.expectToClose(after: limits.transfer)
        }
    }

    @Test func `a closed connection releases its handler and timers`() throws {
        weak var handler: ExchangeHandler?
        try EmbeddedConnection.with { caller in
            handler = try caller.channel.pipeline.syncOperations.handler(type: ExchangeHandler.self)
            caller.socket.isFull = true
            caller.send(Requests.read)
            caller.channel.close(promise: nil)
            caller.wait(.zero)
            #expect(handler == nil)
        }
    }
}

extension EmbeddedConnection {
    /// Expects the connection to be open one second before `time` has elapsed, and closed once it has.
    func expectToClose(
        after time: TimeAmount,
        sendingEverySecond text: String? = nil,
        sourceLocation: SourceLocation = #_sourceLocation
    ) {
        let end = channel.eventLoop.now + time
        while channel.eventLoop.now + .seconds(1) < end {
            wait(.seconds(1))
            if let text {
                send(text)
            }
        }
        #expect(isOpen, "closed too early", sourceLocation: sourceLocation)
        wait(.seconds(1))
        #expect(!isOpen, "not closed in time", sourceLocation: sourceLocation)
    }

    fileprivate func trickle(times count: Int, every interval: TimeAmount) {
        for _ in 0..<count {
            wait(interval)
            send("x")
        }
    }
}
