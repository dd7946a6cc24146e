import HTTPTypes
import KeeperHTTP
import KeeperMessages
import NIOHTTP1

/// One request and its response: what the request allows the response to be, and how much framing it has used.
struct Exchange {
    private enum RequestBody {
        /// The request has not been accepted, or it has arrived in full.
        case notExpected
        case awaitingContinue
        case arriving
    }

    /// For all of a request that is not its body: the largest head, with its separators.
    ///
    /// The decoder's own limits overlook white space and chunk extensions.
    private static let maxFramingBytes = CheckedHead.maxTargetBytes + CheckedHead.maxHeaderBytes + 512
    /// Every chunk costs time, and our own paths take small bodies, some of them without a key.
    private static let maxChunksOfSmallBody = 256

    /// Whether the connection may serve another request afterwards.
    var keepsAlive = true
    /// Whether the head of the response has been written.
    private(set) var hasResponded = false
    /// False for a response to HEAD, and for a status that has no body.
    private(set) var sendsBody = true
    /// Whether only the end of the connection tells the caller where the response ends.
    private(set) var isDelimitedByClose = false

    private var requestBody = RequestBody.notExpected
    private var mayRespondInChunks = true
    private var framingBytes = 0
    /// Nil for a body that may go to WeChat, which can be of any size.
    private var chunksLeft: Int?

    /// True from the head of an accepted request to its end.
    var isBodyIncomplete: Bool { requestBody != .notExpected }

    // MARK: The request

    /// Checks the head of the request, and notes what it means for the body and the response.
    mutating func begin(with head: HTTPRequestHead, isOwnPath: (String) -> Bool) throws(Failure) -> CheckedHead {
        sendsBody = head.method != .HEAD
        let request = try CheckedHead(head)

        let hasBody = request.isChunked || request.contentLength > 0
        requestBody = hasBody && request.expectsContinue ? .awaitingContinue : .arriving
        if request.isChunked, isOwnPath(request.head.uri) {
            chunksLeft = Self.maxChunksOfSmallBody
        }

        let isHTTP11 = head.version == .http1_1
        // Even a response to HEAD would get a last chunk, which the caller would take for the next response.
        mayRespondInChunks = isHTTP11 && sendsBody
        // NIO's decoder stops after a request that offers an upgrade, as Java's HttpClient does by default.
        keepsAlive = isHTTP11 && request.isKeepAlive && !request.offersUpgrade
        return request
    }

    /// Returns true once, if the caller is waiting for `100 Continue` before it sends the body.
    mutating func inviteBody() -> Bool {
        guard requestBody == .awaitingContinue, !hasResponded else { return false }
        requestBody = .arriving
        return true
    }

    /// Counts bytes that are about to be decoded as framing, until `countChunk` finds them to be body.
    mutating func countInput(_ byteCount: Int) throws(Failure) {
        guard framingBytes <= Self.maxFramingBytes else {
            throw Failure(.requestHeaderFieldsTooLarge, .headTooLarge)
        }
        framingBytes += byteCount
    }

    mutating func countChunk(_ byteCount: Int) throws(Failure) {
        guard let left = chunksLeft else {
            // Each piece of an upload earns the framing of the next.
            framingBytes = 0
            return
        }
        guard left > 0 else { throw Failure(.badRequest, .unsupportedHTTP(name: "chunk count")) }
        chunksLeft = left - 1
        framingBytes -= byteCount
    }

    mutating func endRequest() {
        requestBody = .notExpected
    }

    // MARK: The response

    /// Makes the head say where the response ends, and whether the connection ends with it.
    mutating func respond(with head: inout HTTPResponseHead) {
        hasResponded = true
        if !head.status.mayHaveResponseBody {
            sendsBody = false
        }
        if !mayRespondInChunks, !head.headers.contains(name: "Content-Length") {
            // The encoder sends a body of unknown length in chunks, unless the response says HTTP/1.0.
            head.version = .http1_0
            isDelimitedByClose = true
            keepsAlive = false
        }
        if !keepsAlive {
            head.headers.add(name: "Connection", value: "close")
        }
    }
}
