import Basics

/// Tracks the head of a response while libcurl reads it, and then gets the parsed result from libcurl.
///
/// A second parser could disagree with libcurl about a status, a header or a length. So this type only counts the
/// lines, and extracts the two things that libcurl does not report: the end of the head, and the reason phrase.
struct HeadReader {
    private static let maxBytes = 16 << 10
    /// Iterating over libcurl's headers takes quadratic time.
    private static let maxLines = 200

    /// Whether the head of the final response is complete.
    ///
    /// A `100 Continue` may have come before it.
    private(set) var hasEnded = false
    private var statusLine: [UInt8]?
    private var byteCount = 0
    private var lineCount = 0

    /// Handles a header or trailer line from libcurl's header callback.
    ///
    /// - Throws: If the size or line limit is exceeded.
    mutating func add(_ line: some Collection<UInt8>, of handle: EasyHandle) throws(CurlError) {
        byteCount += line.count
        lineCount += 1
        guard byteCount <= Self.maxBytes, lineCount <= Self.maxLines else {
            throw CurlError(.tooLarge, "the response has more than 16 KB or \(Self.maxLines) lines of headers")
        }
        guard !hasEnded else { return }

        // Check only the first byte, as libcurl does.
        let isEmptyLine = line.first == UInt8(ascii: "\r") || line.first == UInt8(ascii: "\n")
        if isEmptyLine {
            endHead(status: handle.status)
        } else if statusLine == nil {
            statusLine = Array(line)
        }
    }

    /// Returns the response without its body.
    ///
    /// Call it once the head has ended and the header callback has returned.
    func response(of handle: EasyHandle) throws(CurlError) -> CurlResponse {
        var response = CurlResponse()
        response.status = handle.status
        response.reason = reason
        response.headers = handle.responseHeaders
        response.contentLength = handle.contentLength

        // Reject conflicting Content-Length headers. libcurl would silently use the last one.
        if response.contentLength != nil, Self.hasConflictingLengths(response.headers) {
            throw CurlError(.response, "the response has conflicting lengths")
        }
        return response
    }

    private mutating func endHead(status: Int) {
        let isFinalResponse = (200...999).contains(status)
        if isFinalResponse {
            hasEnded = true
        } else {
            statusLine = nil
        }
    }

    /// The last part of a status line such as `HTTP/1.1 404 Not Found`.
    private var reason: String {
        guard let statusLine else { return "" }
        let parts = statusLine.split(separator: UInt8(ascii: " "), maxSplits: 2)
        guard parts.count == 3 else { return "" }
        return String(utf8: parts[2]).trimmed.printable(limit: 200)
    }

    private static func hasConflictingLengths(_ headers: [CurlResponse.Header]) -> Bool {
        let lengths = headers.filter { $0.name.equalsIgnoringCase("Content-Length") }
        return lengths.contains { $0.value != lengths[0].value }
    }
}
