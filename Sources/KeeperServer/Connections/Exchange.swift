import HTTPTypes
import KeeperHTTP
import KeeperMessages
import NIOHTTP1

/// One request and its response: what the request allows the response to be, and how much framing it has used.
struct Exchange {
    /// For all of a request that is not its body: the largest head, with its separators.
    ///
    /// The decoder's own limits overlook white space and chunk extensions.
    private static let maxFramingBytes = CheckedHead.maxTargetBytes + CheckedHead.maxHeaderBytes + 512
    /// Every chunk costs time, and our own paths take small bodies, some of them without a key.
    private static let maxChunksOfSmallBody = 256

    /// Whether the connection may serve another request afterwards.
    var keepsAlive = true
    /// Whether the caller waits for `100 Continue` before it sends the body.
    var awaitsContinue = false
    /// True from the head of the request to its end.
    var isBodyIncomplete = false
    /// Whether the head of the response has been written.
    var hasResponded = false
    /// False for a response to HEAD, and for a status that has no body.
    var sendsBody = true
    private(set) var version = HTTPVersion.http1_1

    private var framingBytes = 0
    /// Nil for a body that may go to WeChat, which can be of any size.
    private var chunksLeft: Int?

    mutating func begin(with request: CheckedHead, hasSmallChunkedBody: Bool) {
        isBodyIncomplete = true
        version = request.head.version
        awaitsContinue = request.expectsContinue && (request.isChunked || request.contentLength > 0)
        chunksLeft = hasSmallChunkedBody ? Self.maxChunksOfSmallBody : nil
        // NIO's decoder stops after a request that offers an upgrade, as Java's HttpClient does by default.
        keepsAlive = version == .http1_1 && request.head.isKeepAlive && !request.offersUpgrade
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
}
