import CHiredis
import NIOCore

/// A command's name and arguments.
///
/// It may hold a password or other secrets, so never log one.
package typealias RedisCommand = [String]

extension ByteBuffer {
    /// Writes a command, using hiredis's encoder.
    mutating func writeCommand(_ command: RedisCommand) {
        // With explicit lengths, an argument may contain any byte.
        let lengths = command.map(\.utf8.count)

        // SAFETY: Each pointer and its length lie within the joined string, which lives until the closure returns.
        unsafe command.joined().withCString { joined in
            var arguments: [UnsafePointer<CChar>?] = unsafe []
            var offset = 0
            for length in lengths {
                unsafe arguments.append(joined + offset)
                offset += length
            }

            // SAFETY: hiredis allocates `count` bytes, and we own them.
            var encoded: UnsafeMutablePointer<CChar>?
            let count = unsafe redisFormatCommandArgv(&encoded, CInt(command.count), &arguments, lengths)
            precondition(count >= 0, "redisFormatCommandArgv: out of memory")
            unsafe writeBytes(UnsafeRawBufferPointer(start: encoded, count: Int(count)))
            unsafe redisFreeCommand(encoded)
        }
    }
}
