import HTTPTypes
import NIOHTTP1

/// The state of one request and its response, including their framing.
struct Exchange {
    /// What happens to the connection after the response.
    ///
    /// The value only ever advances to a later case.
    enum Ending {
        case keepAlive
        case close
        /// The caller has sent, or may still send, bytes that we will discard.
        case linger
    }

    private enum RequestBody {
        /// No request has been accepted yet, or the request is complete.
        case notExpected
        case awaitingContinue
        case arriving
        /// We rejected the request partway through its body, and the router is still waiting for the rest.
        case abandoned
    }

    /// The budget for everything in a request except the body.
    ///
    /// It fits the largest allowed head plus its separators. The decoder's own limits do not count whitespace or chunk
    /// extensions.
    private static let maxFramingBytes = CheckedHead.maxTargetBytes + CheckedHead.maxHeaderBytes + 512
    /// Every chunk costs CPU time, and our own paths only take small bodies, some of them without authentication.
    private static let maxSmallBodyChunks = 256

    private(set) var ending = Ending.keepAlive
    /// Whether the head of the response has been written.
    private(set) var hasResponded = false
    /// False for a response to HEAD, and for a status that does not allow a body.
    private(set) var sendsBody = true
    /// Whether the end of the response is signaled only by closing the connection.
    private(set) var isDelimitedByClose = false

    private var requestBody = RequestBody.notExpected
    private var mayRespondInChunks = true
    private var framingBytes = 0
    /// How many more chunks to accept, or nil for no limit.
    ///
    /// Only our own paths have a limit, since an upload to WeChat can be any size.
    private var chunksLeft: Int?

    /// Whether a request's head has been accepted but its body has not been fully received.
    var isBodyIncomplete: Bool { requestBody != .notExpected }
    var isBodyAbandoned: Bool { requestBody == .abandoned }

    // MARK: The request

    /// Validates the request head, and records what it implies for the body and the response.
    mutating func begin(with head: HTTPRequestHead, isOwnPath: (String) -> Bool) throws(APIError) -> CheckedHead {
        sendsBody = head.method != .HEAD
        let request = try CheckedHead(head)

        let hasBody = request.isChunked || request.contentLength > 0
        requestBody = hasBody && request.expectsContinue ? .awaitingContinue : .arriving
        if request.isChunked, isOwnPath(request.head.uri) {
            chunksLeft = Self.maxSmallBodyChunks
        }

        let isHTTP11 = head.version == .http1_1
        // The encoder would add a final chunk even to a HEAD response, and the caller would read it as the start of the
        // next response.
        mayRespondInChunks = isHTTP11 && sendsBody
        // NIO's decoder stops after a request that offers an upgrade, as Java's HttpClient does by default.
        let mayKeepAlive = isHTTP11 && request.isKeepAlive && !request.offersUpgrade
        if !mayKeepAlive {
            disableKeepAlive()
        }
        return request
    }

    /// Returns true, at most once, if the caller is waiting for `100 Continue` before it sends the body.
    mutating func sendContinue() -> Bool {
        guard requestBody == .awaitingContinue, !hasResponded else { return false }
        requestBody = .arriving
        return true
    }

    /// Charges undecoded bytes to the framing budget, until `countChunk` identifies them as body.
    ///
    /// The newest bytes may be almost all body, so the budget is checked before they are added.
    mutating func countInput(_ byteCount: Int) throws(APIError) {
        guard framingBytes <= Self.maxFramingBytes else {
            throw APIError(.requestHeaderFieldsTooLarge, .headTooLarge)
        }
        framingBytes += byteCount
    }

    /// Records that `byteCount` of the bytes passed to `countInput` were body.
    mutating func countChunk(_ byteCount: Int) throws(APIError) {
        guard let left = chunksLeft else {
            // For an upload, reset the framing budget after each chunk.
            framingBytes = 0
            return
        }
        guard left > 0 else { throw APIError(.badRequest, .unsupportedHTTP(name: "chunk count")) }
        chunksLeft = left - 1
        // For a small body, the head and all chunks share a single framing budget.
        framingBytes -= byteCount
    }

    mutating func endRequest() {
        requestBody = .notExpected
    }

    /// Records that any remaining body will never be decoded.
    mutating func abandonBody() {
        guard isBodyIncomplete else { return }
        requestBody = .abandoned
    }

    // MARK: The response

    /// Closes the connection after this response.
    mutating func disableKeepAlive() {
        guard ending == .keepAlive else { return }
        ending = .close
    }

    /// Like `disableKeepAlive`, but for a caller that may still be sending when the response ends.
    mutating func ignoreRemainingInput() {
        ending = .linger
    }

    mutating func beginResponse() {
        hasResponded = true
    }

    /// Decides whether the response has a body and how it is delimited, and adjusts its head to match.
    mutating func frame(_ head: inout HTTPResponseHead) {
        if !head.status.mayHaveResponseBody {
            sendsBody = false
        }
        if !mayRespondInChunks, !head.headers.contains(name: "Content-Length") {
            // The encoder uses chunked encoding for a body of unknown length, unless the response is HTTP/1.0.
            head.version = .http1_0
            isDelimitedByClose = true
            disableKeepAlive()
        }
    }
}
