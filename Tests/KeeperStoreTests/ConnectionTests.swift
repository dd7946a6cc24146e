import KeeperCore
import NIOCore
import NIOPosix
import RedisClient
import TestSupport
import Testing

@testable import KeeperStore

extension StoreTests {
    @Suite struct Connection {
        @Test func repliesAreDecodedWhereverTheStreamIsCut() throws {
            let bytes = Array("+OK\r\n$3\r\na\r\n\r\n*3\r\n:-42\r\n$-1\r\n-ERR x\r\n".utf8)
            let expected: [RedisReply] = [
                .string("OK"), .string("a\r\n"), .array([.integer(-42), .null, .error("ERR x")]),
            ]
            for cut in 0...bytes.count {
                let decoder = RedisReplyDecoder()
                var replies: [RedisReply] = []
                for chunk in [bytes[..<cut], bytes[cut...]] {
                    try decoder.feed(ByteBuffer(bytes: chunk))
                    while let reply = try decoder.next() { replies.append(reply) }
                }
                #expect(replies == expected)
            }
        }

        @Test func textFromTheServerIsASCII() throws {
            let decoder = RedisReplyDecoder()
            try decoder.feed(ByteBuffer(string: "*2\r\n+a\u{301}\r\n-\u{212A}\r\n"))
            #expect(try decoder.next() == .array([.string("a\u{1A}\u{1A}"), .error("\u{1A}\u{1A}\u{1A}")]))
        }

        @Test func lateCommandEndsItsConnectionAndIsNotRepeated() async throws {
            try await withRedis { store, server in
                try await store.tick()
                let connection = try await store.commands.connection()
                server.freeze()
                await #expect(throws: StoreError.timedOut) {
                    try await store.perform(.tick(Tick(member: alice)), before: .now + .seconds(1))
                }
                try await eventually("the connection ends") { await !connection.isUsable }
                server.wake()
                try await eventually("the store reconnects") { (try? await store.tick(bob)) != nil }
                #expect(try await store.tick(bob).heartbeat.beat == 2)
            }
        }

        @Test func commandWithLittleTimeLeftKeepsTheConnectionAndItsReplyIsDropped() async throws {
            // A busy machine may stall for longer than the connection's patience, hence the attempts.
            try await withFakeServer(["", "+late\r\n+next\r\n"]) { endpoint in
                try await eventually("the next command gets its own reply") {
                    let connection = try await RedisConnection(to: endpoint, tls: nil)
                    _ = try? await connection.send(["FIRST"], before: .now + .milliseconds(20))
                    let reply = try? await connection.send(["SECOND"])
                    await connection.close()
                    return reply == .string("next")
                }
            }
        }

        @Test func hugeReplyOfSmallPartsIsRefused() {
            let decoder = RedisReplyDecoder()
            let part = ByteBuffer(string: "$1000000\r\n" + String(repeating: "x", count: 1_000_000) + "\r\n")
            #expect(throws: refused(.unexpectedReply)) {
                for chunk in [ByteBuffer(string: "*99\r\n")] + Array(repeating: part, count: 20) {
                    try decoder.feed(chunk)
                    _ = try decoder.next()
                }
            }
        }

        @Test func nothingIsSentAfterTheDeadline() async throws {
            try await withRedis { store, _ in
                let tick = try await store.tick()
                await #expect(throws: StoreError.timedOut) { try await store.begin(after: tick, before: .now) }
                #expect(try await store.tick().records[0] == nil)
            }
        }

        @Test func missingServerIsNamed() async {
            let failure = ConnectionFailure.server(address: "127.0.0.1:1", cause: .unreachable(.refused))
            await #expect(throws: StoreError.unreachable(failure)) {
                try await inspect(.address(RedisEndpoint(host: "127.0.0.1", port: 1)))
            }
        }

        @Test(arguments: ["HTTP/1.1 400 Bad Request\r\n", "*2147483647\r\n", "+one\r\n+two\r\n"])
        func garbageEndsTheConnection(answer: String) async throws {
            try await withFakeServer([answer]) { endpoint in
                let connection = try await RedisConnection(to: endpoint, tls: nil)
                let deadline = Deadline.soon
                _ = try? await connection.send(["GET", "key"], before: deadline)
                #expect(await connection.isUsable == false)
                #expect(Deadline.now < deadline)
            }
        }

        @Test func replyThatNoScriptGivesIsRefused() {
            let scripts = Scripts(cluster: "test", secret: secret)
            for reply in [RedisReply.null, .array([.integer(.max)]), .array([.integer(1)])] {
                #expect(throws: refused(.unexpectedReply)) {
                    try scripts.decode(reply, for: .tick(Tick(member: alice)), connection: 0)
                }
            }
        }
    }
}

/// Runs `body` with a server that accepts the login and then sends one answer for each request.
func withFakeServer(_ answers: [String], _ body: (RedisEndpoint) async throws -> Void) async throws {
    let server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
        .childChannelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.addHandler(CannedAnswers(["+PONG\r\n"] + answers))
            }
        }
        .bind(host: "127.0.0.1", port: 0).get()
    defer { server.close(promise: nil) }
    try await body(RedisEndpoint(host: "127.0.0.1", port: server.localAddress?.port ?? 0))
}

private final class CannedAnswers: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private var answers: ArraySlice<String>

    init(_ answers: [String]) { self.answers = answers[...] }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        context.channel.writeAndFlush(ByteBuffer(string: answers.popFirst() ?? ""), promise: nil)
    }
}
