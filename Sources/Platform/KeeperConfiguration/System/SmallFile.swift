import Basics
import Glibc

/// The contents of a file of bounded size.
package struct SmallFile {
    /// An error reading a file.
    ///
    /// It omits the path, in case the operator entered a secret there by mistake.
    package struct Failure: Error, CustomStringConvertible {
        /// The system's error text, such as "Permission denied".
        package let description: String

        fileprivate init(code: Int32) {
            // SAFETY: strerror(3) returns a C string for every code, and it is copied at once.
            description = unsafe String(cString: strerror(code))
        }
    }

    let path: String
    let bytes: [UInt8]
    /// Whether the file is world-readable.
    let isPublic: Bool

    /// The contents without the byte order mark and the white space that editors add at either end.
    package var text: String {
        String(utf8: bytes.withoutByteOrderMark).trimmed
    }

    /// Reads a file or a pipe, and throws if it has more than `limit` bytes.
    package init(path: String, limit: Int = 4096) throws(Failure) {
        // Without O_NONBLOCK, opening a named pipe would block until it has a writer.
        // SAFETY: Swift passes the path as a C string that lives for the call.
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw Failure(code: errno) }
        defer { close(descriptor) }

        // Switch back to blocking reads, because a pipe's writer may be slow.
        _ = fcntl(descriptor, F_SETFL, 0)

        self.path = path
        isPublic = Self.isPublic(descriptor)
        bytes = try Self.readToEnd(descriptor, limit: limit)
    }

    private static func isPublic(_ descriptor: Int32) -> Bool {
        var status = stat()
        // SAFETY: fstat(2) writes one `stat`, and keeps no pointer to it.
        guard unsafe fstat(descriptor, &status) == 0 else { return false }
        return status.st_mode & S_IROTH != 0
    }

    private static func readToEnd(_ descriptor: Int32, limit: Int) throws(Failure) -> [UInt8] {
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 4096)
        while bytes.count <= limit {
            // SAFETY: read(2) writes at most `buffer.count` bytes.
            let count = unsafe read(descriptor, &buffer, buffer.count)
            if count > 0 {
                bytes += buffer.prefix(count)
            } else if count == 0 {
                return bytes
            } else if errno != EINTR {
                throw Failure(code: errno)
            }
        }
        throw Failure(code: EFBIG)
    }
}

extension [UInt8] {
    /// The bytes without the byte order mark that Windows editors put at the start of UTF-8.
    var withoutByteOrderMark: ArraySlice<UInt8> {
        let mark = "\u{FEFF}".utf8
        return starts(with: mark) ? dropFirst(mark.count) : self[...]
    }
}
