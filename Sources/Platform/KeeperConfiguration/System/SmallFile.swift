import Basics
import Glibc
import SystemPackage

/// The contents of a file of bounded size.
package struct SmallFile {
    let path: String
    let bytes: [UInt8]
    /// Whether the file is world-readable.
    let isPublic: Bool

    /// The contents without the byte order mark and the white space that editors add at either end.
    package var text: String {
        String(utf8: bytes.withoutByteOrderMark).trimmed
    }

    /// Reads a file or a pipe of at most `limit` bytes.
    ///
    /// - Throws: An `Errno`. Its text omits the path, which matters if the operator entered a secret there by mistake.
    package init(path: String, limit: Int = 4096) throws {
        // Without `nonBlocking`, opening a named pipe would block until it has a writer.
        let file = try FileDescriptor.open(FilePath(path), .readOnly, options: [.closeOnExec, .nonBlocking])
        defer { try? file.close() }

        // Switch back to blocking reads, because a pipe's writer may be slow.
        _ = fcntl(file.rawValue, F_SETFL, 0)

        self.path = path
        isPublic = try file.stat().permissions.contains(.otherRead)
        bytes = try Self.readToEnd(file, limit: limit)
    }

    private static func readToEnd(_ file: FileDescriptor, limit: Int) throws -> [UInt8] {
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 4096)
        while bytes.count <= limit {
            // SAFETY: `read` stays within the buffer and does not retain it.
            let count = try unsafe buffer.withUnsafeMutableBytes { try unsafe file.read(into: $0) }
            if count == 0 { return bytes }
            bytes += buffer.prefix(count)
        }
        throw Errno.fileTooLarge
    }
}

extension [UInt8] {
    /// The bytes without the byte order mark that Windows editors put at the start of UTF-8.
    var withoutByteOrderMark: ArraySlice<UInt8> {
        let mark = "\u{FEFF}".utf8
        return starts(with: mark) ? dropFirst(mark.count) : self[...]
    }
}
