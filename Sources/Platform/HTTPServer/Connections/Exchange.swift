import HTTPTypes
import NIOHTTP1

/// One request and its response: what the request allows the response to be, and how much framing it has used.
struct Exchange {
    /// What becomes of the connection after the response; it only ever moves down this list.
    enum Ending {
        case keepAlive
        case close
        /// The caller has sent, or may still send, bytes that we will never look at.
        case linger
    }

    private enum RequestBody {
        /// The request has not been accepted, or it has arrived in full.
        case notExpected
        case awaitingContinue
        case arriving
        /// We have refused the request in the middle of its body, and the router still waits for the rest.
        case abandoned
    }

    /// For all of a request that is not its body: the largest head, with its separators.
    ///
    /// The decoder's own limits overlook white space and chunk extensions.
    private static let maxFramingBytes = CheckedHead.maxTargetBytes + CheckedHead.maxHeaderBytes + 512
    /// Every chunk costs time, and our own paths take small bodies, some of them without a key.
    private static let maxChunksOfSmallBody = 256

    private(set) var ending = Ending.keepAlive
    /// Whether the head of the response has been written.
    private(set) var hasResponded = false
    /// False for a response to HEAD, and for a status that has no body.
    private(set) var sendsBody = true
    /// Whether only the end of the connection tells the caller where the response ends.
    private(set) var isDelimitedByClose = false

    private var requestBody = RequestBody.notExpected
    private var mayRespondInChunks = true
    private var framingBytes = 0
    /// Set only for a body in chunks to one of our own paths; one that may go to WeChat can be of any size.
    private var chunksLeft: Int?

    /// True from the head of an accepted request to its end.
    var isBodyIncomplete: Bool { requestBody != .notExpected }
    var isBodyAbandoned: Bool { requestBody == .abandoned }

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
        let mayKeepAlive = isHTTP11 && request.isKeepAlive && !request.offersUpgrade
        if !mayKeepAlive {
            makeLast()
        }
        return request
    }

    /// Returns true once, if the caller is waiting for `100 Continue` before it sends the body.
    mutating func inviteBody() -> Bool {
        guard requestBody == .awaitingContinue, !hasResponded else { return false }
        requestBody = .arriving
        return true
    }

    /// Counts bytes that are about to be decoded as framing, until `countChunk` finds them to be body.
    ///
    /// The newest bytes may be nearly all body, so they count only against the next read.
    mutating func countInput(_ byteCount: Int) throws(Failure) {
        guard framingBytes <= Self.maxFramingBytes else {
            throw Failure(.requestHeaderFieldsTooLarge, .headTooLarge)
        }
        framingBytes += byteCount
    }

    /// Notes that so many of the bytes from `countInput` were body.
    mutating func countChunk(_ byteCount: Int) throws(Failure) {
        guard let left = chunksLeft else {
            // Each piece of an upload earns the framing of the next.
            framingBytes = 0
            return
        }
        guard left > 0 else { throw Failure(.badRequest, .unsupportedHTTP(name: "chunk count")) }
        chunksLeft = left - 1
        // A small body earns nothing: all its chunks share one allowance with the head.
        framingBytes -= byteCount
    }

    mutating func endRequest() {
        requestBody = .notExpected
    }

    /// Notes that the rest of the body, if there is any, will never be decoded.
    mutating func abandonBody() {
        guard isBodyIncomplete else { return }
        requestBody = .abandoned
    }

    // MARK: The response

    /// Ends the connection after this response.
    mutating func makeLast() {
        guard ending == .keepAlive else { return }
        ending = .close
    }

    /// Like `makeLast`, for a caller that may still be sending by then.
    mutating func ignoreRemainingInput() {
        ending = .linger
    }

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
            makeLast()
        }
        if ending != .keepAlive {
            head.headers.add(name: "Connection", value: "close")
        }
    }
}
