import NIOCore
import Testing

@testable import RedisClient

struct RedisReplyDecoderTests {
    @Test func `replies decode correctly wherever the stream is split`() throws {
        let bytes = Array("+OK\r\n$3\r\na\r\n\r\n*3\r\n:-42\r\n$-1\r\n-ERR x\r\n".utf8)
        let expected: [RedisReply] = [
            .string("OK"),
            .string("a\r\n"),
            .array([.integer(-42), .null, .error("ERR x")]),
        ]

        for cut in 0...bytes.count {
            let chunks = [ByteBuffer(bytes: bytes[..<cut]), ByteBuffer(bytes: bytes[cut...])]
            #expect(try decode(chunks) == expected)
        }
    }

    @Test func `non-ASCII bytes from the server are replaced`() throws {
        let replies = try decode([ByteBuffer(string: "*2\r\n+a\u{301}\r\n-\u{212A}\r\n")])

        #expect(replies == [.array([.string("a\u{1A}\u{1A}"), .error("\u{1A}\u{1A}\u{1A}")])])
    }

    @Test func `an oversized reply made of small elements is rejected`() {
        let arrayHeader = ByteBuffer(string: "*99\r\n")
        let megabyte = ByteBuffer(string: "$1000000\r\n" + String(repeating: "x", count: 1_000_000) + "\r\n")

        #expect(throws: RedisError.protocolViolation) {
            try decode([arrayHeader] + Array(repeating: megabyte, count: 20))
        }
    }

    private func decode(_ chunks: [ByteBuffer]) throws -> [RedisReply] {
        let decoder = RedisReplyDecoder()
        var replies: [RedisReply] = []
        for chunk in chunks {
            try decoder.feed(chunk)
            while let reply = try decoder.next() {
                replies.append(reply)
            }
        }
        return replies
    }
}
