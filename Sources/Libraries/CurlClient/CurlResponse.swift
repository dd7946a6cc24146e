import Basics

/// An HTTP response, or its head with one part of its body.
///
/// It prints without headers and body, which may hold secrets.
package struct CurlResponse: Sendable, CustomStringConvertible, CustomReflectable {
    package struct Header: Sendable {
        /// The name as the server spelled it, which is always visible ASCII.
        package let name: String
        /// The value is not always UTF-8: the name of a file may be in GBK.
        package var value: [UInt8]
    }

    /// The status code, from 200 to 999.
    package var status = 0
    /// The words after the status code, such as `OK`.
    ///
    /// They are printable ASCII, and may be empty.
    package var reason = ""
    /// The headers in the order in which they came.
    package var headers: [Header] = []
    /// The length of the whole body in bytes, or nil if the head does not tell.
    package var contentLength: Int?
    package var body: [UInt8] = []
    /// This is false while `CurlStream.read` has more of the body to return.
    package var isComplete = false

    /// The body, read as UTF-8.
    package var text: String { String(utf8: body) }

    /// Returns the value of the first header with this name, in any case.
    ///
    /// The value has `?` for all but printable ASCII, so it is safe to compare and to log.
    package func header(_ name: String) -> String? {
        guard let header = headers.first(where: { $0.name.equalsIgnoringCase(name) }) else { return nil }
        return String(utf8: header.value).printable(limit: .max)
    }

    package var description: String { "HTTP \(status), \(body.count) bytes" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
