import HTTPServer
import KeeperConfiguration
import NIOCore
import NIOEmbedded
import NIOSSL
import TestSupport
import Testing

@testable import KeeperServer
@testable import ServerFixtures

@Suite(.throttled) struct TLSTests {
    @Test(arguments: ["", "\u{16}\u{3}\u{1}\u{2}\0"])
    func `a stalled handshake times out like a request head`(start: String) async throws {
        try await withCertificate { certificate in
            try EmbeddedConnection.with(TestConfiguration.standard(with: certificate)) { caller in
                if !start.isEmpty {
                    caller.send(start)
                }
                caller.wait(.seconds(9))
                #expect(caller.isOpen)
                caller.wait(.seconds(2))
                #expect(!caller.isOpen)
            }
        }
    }

    @Test func `a ClientHello split into two records 50 ms apart is accepted`() async throws {
        try await withTLSClient { caller, client in
            // A TLS record starts with a 1-byte type, a 2-byte version and a 2-byte length.
            let record = Array(buffer: try #require(try client.readOutbound(as: ByteBuffer.self)))
            let hello = record.dropFirst(5)
            for part in [hello.prefix(20), hello.dropFirst(20)] {
                let length = [UInt8(part.count / 256), UInt8(part.count % 256)]
                caller.send(bytes: Array(record.prefix(3)) + length + Array(part))
                caller.wait(.milliseconds(50))
            }

            client.writeAndFlush(ByteBuffer(string: Requests.read), promise: nil)
            #expect(try caller.exchangeBytes(with: client).hasPrefix("HTTP/1.1 200 OK"))
        }
    }

    @Test func `the normal idle timeout applies after the handshake`() async throws {
        try await withTLSClient { caller, client in
            _ = try caller.exchangeBytes(with: client)
            caller.wait(.seconds(619))
            #expect(caller.isOpen)
        }
    }

    @Test func `a large response leaves no large buffer behind`() async throws {
        try await withTLSClient { caller, client in
            client.writeAndFlush(ByteBuffer(string: http("GET /status")), promise: nil)
            _ = try caller.exchangeBytes(with: client)
            let page = String(repeating: "x", count: 1 << 20)
            caller.respond(page)

            let isComplete = try caller.exchangeBytes(with: client).utf8.reversed().starts(with: page.utf8)
            #expect(isComplete)
            // NIOSSL retains the last buffer it wrote.
            #expect(caller.socket.largestBufferCapacity <= 32 << 10)
        }
    }

    @Test func `an oversized handshake closes the connection`() async throws {
        let oversizedHelloPrefix = "\u{16}\u{3}\u{1}\0\u{4}\u{1}\u{2}\0\0"
        try await withCertificate { certificate in
            try EmbeddedConnection.with(TestConfiguration.standard(with: certificate)) { caller in
                caller.send(oversizedHelloPrefix)
                caller.wait(.seconds(1))
                #expect(!caller.isOpen)
            }
        }
    }

    @Test(arguments: [true, false])
    func `a client that half-closes still gets its response`(sendsCloseNotify: Bool) async throws {
        try await TestServer.with(over: .tls) { node in
            node.fake.holdRefreshes()
            let connection = try await node.connect()
            connection.write(Requests.report)
            try await node.fake.waitForRefreshRequest()

            let channel = connection.channel
            if sendsCloseNotify {
                try await channel.close(mode: .output)
            } else {
                try await channel.eventLoop.submit {
                    let behindTLS = try channel.pipeline.syncOperations.context(handlerType: NIOSSLClientHandler.self)
                    behindTLS.close(mode: .output, promise: nil)
                }.get()
            }
            // Give the server time to see the half-close before the response is ready.
            try await Task.sleep(for: .milliseconds(200))
            node.fake.releaseRefreshes()

            #expect(try await connection.reply().status == 200)
            try await connection.waitUntilClosed()
        }
    }

    @Test func `a reload changes the certificate without dropping connections`() async throws {
        try await TestServer.with(over: .tls) { node in
            let older = try await node.connect()
            #expect(try await older.send(http("GET /openapi.yaml")).status == 200)

            try await withCertificate { renewed in
                let configuration = try Configuration(yaml: TestConfiguration.standard(with: renewed))
                try node.server.http.renewTLS(#require(configuration.node.tls))
                let newer = try await TestConnection(port: node.port, trusting: renewed.path)
                #expect(try await newer.send(Requests.read).status == 200)
                #expect(try await older.send(Requests.read).status == 200)
            }
        }
    }

    @Test func `plain HTTP gets no response and logs a hint`() async throws {
        try await TestServer.with(over: .tls) { node in
            let connection = try await TestConnection(port: node.port, trusting: nil)
            connection.write(Requests.read)
            #expect(try await connection.replyIfAny() == nil)
            #expect(node.logLineCount(containing: "use https://") == 1)
        }
    }

    private func withCertificate(_ body: (Certificate) async throws -> Void) async throws {
        try await Sandbox.with { sandbox in
            try await body(Certificate.make(in: sandbox))
        }
    }

    /// Runs `body` with both ends of a connection, after the client has written its ClientHello.
    private func withTLSClient(_ body: (EmbeddedConnection, _ client: EmbeddedChannel) throws -> Void) async throws {
        try await withCertificate { certificate in
            try EmbeddedConnection.with(TestConfiguration.standard(with: certificate)) { caller in
                let client = EmbeddedChannel(handler: try TestConnection.makeTLSHandler(trusting: certificate.path))
                defer {
                    client.close(promise: nil)
                    client.embeddedEventLoop.advanceTime(by: .seconds(1))
                }
                client.connect(to: try SocketAddress(ipAddress: "127.0.0.1", port: 1), promise: nil)
                try body(caller, client)
            }
        }
    }
}

extension EmbeddedConnection {
    /// Pumps bytes in both directions until none are left, and returns what the client has decrypted.
    fileprivate func exchangeBytes(with client: EmbeddedChannel) throws -> String {
        while true {
            if !socket.output.isEmpty {
                try client.writeInbound(ByteBuffer(bytes: socket.output))
                socket.output = []
            }
            guard let bytes = try client.readOutbound(as: ByteBuffer.self) else { break }
            send(bytes: bytes.readableBytesView)
        }

        var text = ""
        while let bytes = try client.readInbound(as: ByteBuffer.self) {
            text += String(buffer: bytes)
        }
        return text
    }
}
