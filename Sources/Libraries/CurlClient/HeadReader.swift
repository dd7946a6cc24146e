import Basics
import CCurl
import Glibc

/// Follows the head of a response as libcurl reads it, and then asks libcurl what it said.
///
/// A second parser could disagree with libcurl about a status, a header or a length. So the lines are only counted here,
/// apart from the two things that libcurl does not tell: that the head has ended, and the reason phrase.
struct HeadReader {
    private static let mostBytes = 16 << 10
    /// libcurl's list of headers takes quadratic time to walk.
    private static let mostLines = 200

    /// Whether the head of the final response is complete; a `100 Continue` may have come before it.
    private(set) var hasEnded = false
    private var statusLine: [UInt8]?
    private var byteCount = 0
    private var lineCount = 0

    /// Takes a line from libcurl's header callback, which also delivers trailers; throws if there are too many.
    mutating func add(_ line: [UInt8], of handle: OpaquePointer) throws(CurlError) {
        byteCount += line.count
        lineCount += 1
        guard byteCount <= Self.mostBytes, lineCount <= Self.mostLines else {
            throw CurlError(.tooLarge, "the response has more than 16 KB or \(Self.mostLines) lines of headers")
        }
        guard !hasEnded else { return }
        // As libcurl does, judge by the first byte alone.
        let isEmptyLine = line.first == UInt8(ascii: "\r") || line.first == UInt8(ascii: "\n")
        if !isEmptyLine {
            if statusLine == nil { statusLine = line }
        } else if unsafe (200...999).contains(ccurl_status(handle)) {
            hasEnded = true
        } else {
            statusLine = nil
        }
    }

    /// The response without its body; call it once the head `hasEnded` and the header callback has returned.
    func response(of handle: OpaquePointer) throws(CurlError) -> CurlResponse {
        var response = CurlResponse()
        response.status = unsafe ccurl_status(handle)
        response.reason = reason
        response.headers = unsafe Self.headers(of: handle)
        let length = unsafe ccurl_content_length(handle)
        guard length >= 0 else { return response }
        // libcurl would believe the last of them.
        let lengths = response.headers.filter { $0.name.lowercased() == "content-length" }.map(\.value)
        guard Set(lengths).count <= 1 else { throw CurlError(.response, "the response has conflicting lengths") }
        response.contentLength = length
        return response
    }

    private var reason: String {
        let words = (statusLine ?? []).split(separator: UInt8(ascii: " "), maxSplits: 2)
        return words.count == 3 ? String(utf8: words[2]).trimmed.printable(limit: 200) : ""
    }

    /// Leaves out those with a name that no header can have.
    private static func headers(of handle: OpaquePointer) -> [CurlResponse.Header] {
        var headers: [CurlResponse.Header] = []
        var next = unsafe ccurl_next_header(handle, nil)
        while let header = unsafe next {
            let name = unsafe bytes(of: header.pointee.name)
            // For an empty value, libcurl 7.88 returns the line's end.
            let value = unsafe bytes(of: header.pointee.value).drop { $0 <= 0x20 }
            if !name.isEmpty, name.allSatisfy(\.isVisible) {
                headers.append(CurlResponse.Header(name: String(utf8: name), value: Array(value)))
            }
            unsafe next = ccurl_next_header(handle, header)
        }
        return headers
    }

    private static func bytes(of text: UnsafePointer<CChar>) -> [UInt8] {
        unsafe Array(UnsafeRawBufferPointer(start: text, count: Int(strlen(text))))
    }
}
