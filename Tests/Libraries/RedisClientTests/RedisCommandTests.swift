import NIOCore
import Testing

@testable import RedisClient

struct RedisCommandTests {
    @Test(arguments: ["", "a\0b", "a\r\nb", "%s %b", "\u{301}商城"])
    func `an argument is sent byte for byte`(argument: String) {
        var buffer = ByteBuffer()
        buffer.writeCommand(["SET", argument, "v"])

        let expected = "*3\r\n$3\r\nSET\r\n$\(argument.utf8.count)\r\n\(argument)\r\n$1\r\nv\r\n"
        #expect(buffer == ByteBuffer(string: expected))
    }
}
