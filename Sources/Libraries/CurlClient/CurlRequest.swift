package import Basics

/// An HTTP request; prints without its query, headers and body.
package struct CurlRequest: Sendable, CustomStringConvertible, CustomReflectable {
    /// What `CurlStream.write` will add to `body`.
    package enum Remainder: Equatable, Sendable { case nothing, bytes(Int), unknown }

    package var url: HTTPURL
    package var method: String
    /// libcurl adds only `Host`, `Accept` and the body's framing.
    package var headers: [String: String]
    package var body: [UInt8]
    package var remainder = Remainder.nothing
    /// PEM certificates to trust instead of the system's.
    package var caFile: String?
    /// An HTTP proxy's URL; proxies in the environment are ignored.
    package var proxy: Secret?
    /// The largest response body that `CurlClient.send` accepts, in bytes.
    package var responseLimit = 64 << 20
    /// For TCP and TLS together; looking up the name may take half as long again.
    package var connectTimeout = Duration.seconds(5)
    /// Gives up on a server that neither takes nor sends a byte for this long, unless it is waiting for us.
    package var idleTimeout: Duration?

    package init(
        _ url: HTTPURL,
        method: String = "GET",
        headers: [String: String] = [:],
        body: [UInt8] = [],
        caFile: String? = nil
    ) {
        (self.url, self.method, self.headers, self.body, self.caFile) = (url, method, headers, body, caFile)
    }

    package var description: String { "\(method) \(url)" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}

/// An HTTP response, or a part of one; prints without its headers and body.
package struct CurlResponse: Sendable, CustomStringConvertible, CustomReflectable {
    /// One line of the head.
    package struct Header: Sendable {
        /// Visible ASCII, spelled as it came.
        package let name: String
        /// Not always UTF-8: a file's name may be in GBK.
        package var value: [UInt8]
    }

    /// From 200 to 999.
    package var status = 0
    /// The words after the status, such as `OK`; printable ASCII, and possibly empty.
    package var reason = ""
    /// In the order in which they came.
    package var headers: [Header] = []
    /// The length of the whole body in bytes; nil if the head does not tell.
    package var contentLength: Int?
    package var body: [UInt8] = []
    /// False while `CurlStream.read` has more to return.
    package var isComplete = false

    /// The body as UTF-8.
    package var text: String { String(utf8: body) }
    /// The first header with this name, in any case; with `?` for all but printable ASCII, so it is safe to compare.
    package func header(_ name: String) -> String? {
        let header = headers.first { $0.name.lowercased() == name.lowercased() }
        return header.map { String(utf8: $0.value).printable(limit: .max) }
    }

    package var description: String { "HTTP \(status), \(body.count) bytes" }
    package var customMirror: Mirror { Mirror(self, children: []) }
}

/// Why there is no response; safe to log.
package struct CurlError: Error, Equatable, CustomStringConvertible {
    package enum Cause: Sendable {
        /// No connection was made: DNS, TCP or the TLS handshake failed.
        case name, connection, tls
        case deadline, cancelled
        /// The client has too many requests in flight.
        case busy
        /// The request cannot be sent as it is, for example because a header has a line break.
        case request
        case tooLarge
        /// The connection broke, or what came back was not HTTP.
        case response
    }

    package let cause: Cause
    package let description: String
    /// If false, no byte of the request has left and it is safe to repeat; if true, the server may have acted on it.
    package var wasSent: Bool
    /// The process stalled while sending, so the request may even have left after its deadline.
    package var mayHaveLeftLate = false

    package init(_ cause: Cause, _ description: String, wasSent: Bool = false) {
        (self.cause, self.description, self.wasSent) = (cause, description, wasSent)
    }
}
