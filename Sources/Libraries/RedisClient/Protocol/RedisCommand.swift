import NIOCore

/// A command's name and arguments.
///
/// It may hold a password or other secrets, so never log one.
package typealias RedisCommand = [String]

extension ByteBuffer {
    /// Writes a command in RESP, as an array of bulk strings.
    mutating func writeCommand(_ command: RedisCommand) {
        writeString("*\(command.count)\r\n")
        for argument in command {
            writeString("$\(argument.utf8.count)\r\n\(argument)\r\n")
        }
    }
}
