/// An error that prevented a request from completing.
///
/// It contains no secrets, so it is safe to log.
package struct CurlError: Error, Equatable, CustomStringConvertible {
    package enum Cause: Equatable, Sendable {
        /// The server or proxy host name could not be resolved.
        case name
        /// `CurlRequest.allowsAddress` rejected all of the host's addresses, starting with this one.
        case blocked(address: String)
        /// The host refused the TCP connection, which usually means that nothing is listening on the port.
        case refused
        /// No TCP connection could be made for another reason, such as a missing route or a timeout.
        case connection
        /// The proxy responded with this status instead of forwarding the request.
        case proxy(status: Int)
        /// The TLS handshake failed, the certificate is not trusted, or the CA file cannot be read.
        case tls
        /// The deadline passed, or the server was silent for longer than the idle timeout.
        case deadline
        case cancelled
        /// The client has too many requests in flight.
        case busy
        /// The request is invalid, for example because a header contains a line break.
        case request
        /// The head or the body of the response exceeds its limit.
        case tooLarge
        /// The connection was lost, or the response was not valid HTTP.
        case response
    }

    package let cause: Cause
    package let description: String
    /// Whether the server may have received the request.
    ///
    /// If this is false, the request is safe to retry: no byte reached the server, or it has `resendsAfter`.
    package var wasSent: Bool
    /// Whether the process stalled while sending, so that the request may have been sent after its deadline.
    package var mayHaveBeenSentLate = false

    package init(_ cause: Cause, _ description: String, wasSent: Bool = false) {
        self.cause = cause
        self.description = description
        self.wasSent = wasSent
    }
}

extension CurlError {
    static let cancelled = CurlError(.cancelled, "cancelled")
    static let outOfMemory = CurlError(.request, "out of memory")
    static let closedWithoutResponse = CurlError(.response, "the connection closed without a response")
    static let timedOutBeforeSending = CurlError(.deadline, "timed out before sending")

    static let gaveUpConnecting = CurlError(.connection, "no response to attempts to connect")
    static let gaveUpOnStall = CurlError(.response, "the server stopped acknowledging packets")

    /// Nothing was sent, and libcurl has dropped that connection, so the client retries.
    static let staleConnection = CurlError(.connection, "the server closed the keep-alive connection")

    /// "Proxy Authentication Required".
    package static let proxyLoginStatus = 407

    static func blocked(_ address: String) -> CurlError {
        CurlError(.blocked(address: address), "connections to \(address) are not allowed")
    }

    static func proxyRejected(status: Int) -> CurlError {
        let subject = status == proxyLoginStatus ? "login" : "connection"
        return CurlError(.proxy(status: status), "the proxy rejected the \(subject) (HTTP \(status))")
    }
}
