import Basics
import HTTPTypes
import NIOHTTP1
import NIOHTTPTypesHTTP1

/// A request head that has passed our own validation, in addition to NIO's.
struct CheckedHead {
    static let maxTargetBytes = 4096
    /// The limit on all header names and values combined.
    static let maxHeaderBytes = 8192
    static let maxHeaderCount = 100
    /// The supported methods.
    ///
    /// Anything else gets a 501.
    static let methods: [HTTPRequest.Method] = [.get, .head, .post, .put, .patch, .delete, .options]
    private static let nonASCIIPlaceholder = "?"
    private static let browserHeaderNames = HTTPField.Name.browserHeaders.map(\.canonicalName)

    /// The sanitized head: the target is a path and query, header values are ASCII, and `Cookie` has only our session.
    ///
    /// Later code can therefore compare these strings safely. On arbitrary text, Swift can take seconds to compare a
    /// few thousand combining marks.
    private(set) var head: HTTPRequestHead
    private(set) var contentLength = 0
    private(set) var isChunked = false
    private(set) var expectsContinue = false
    private(set) var offersUpgrade = false
    /// False if the decoder or Hummingbird will stop after this request (they interpret `Connection` differently).
    private(set) var isKeepAlive: Bool

    // The `ReadResponder` needs the next five values. Storing them saves a second pass over the headers.
    private(set) var authorization: String?
    /// All `X-Forwarded-For` headers, joined into one list.
    private(set) var forwardedFor: String?
    private(set) var forwarded: String?
    private(set) var hasContentEncoding = false
    private(set) var hasBrowserHeader = false

    /// Validates a head, and throws if it is too large, uses an unsupported feature or is ambiguous (RFC 9112).
    init(_ head: HTTPRequestHead) throws(APIError) {
        self.head = head
        isKeepAlive = head.isKeepAlive
        try checkHeaders()
        guard head.uri.utf8.count <= Self.maxTargetBytes else { throw APIError(.uriTooLong, .headTooLarge) }
        guard let method = try? HTTPRequest.Method(head.method), Self.methods.contains(method) else {
            throw APIError(.notImplemented, .unsupportedHTTP(name: head.method.rawValue))
        }
        if head.uri.utf8.first != UInt8(ascii: "/") {
            self.head.uri = try Self.pathAndQuery(ofAbsoluteTarget: head.uri)
        }
    }

    /// Checks the headers in a single pass, because this runs for every token read.
    private mutating func checkHeaders() throws(APIError) {
        var byteCount = 0
        var hostCount = 0
        var authorizationCount = 0
        var needsCleaning = false
        for (name, sentValue) in head.headers {
            byteCount += name.utf8.count + sentValue.utf8.count
            var value = sentValue
            if !value.isASCII {
                value = Self.nonASCIIPlaceholder
                needsCleaning = true
            }

            if name.equalsIgnoringCase("host") {
                hostCount += 1
            } else if name.equalsIgnoringCase("authorization") {
                authorizationCount += 1
                authorization = value
            } else if name.equalsIgnoringCase("connection"), value.trimmed.equalsIgnoringCase("close") {
                isKeepAlive = false
            } else if name.equalsIgnoringCase("upgrade") {
                offersUpgrade = true
            } else if name.equalsIgnoringCase("content-length") {
                contentLength = Int(value.trimmed) ?? .max
            } else if name.equalsIgnoringCase("transfer-encoding") {
                try checkTransferEncoding(value)
            } else if name.equalsIgnoringCase("expect") {
                try checkExpectHeader(value)
            } else if name.equalsIgnoringCase("x-forwarded-for") {
                forwardedFor = forwardedFor.map { "\($0),\(value)" } ?? value
            } else if name.equalsIgnoringCase("forwarded") {
                forwarded = value
            } else if name.equalsIgnoringCase("cookie") {
                needsCleaning = true
            } else if name.equalsIgnoringCase("content-encoding") {
                hasContentEncoding = true
            } else if Self.browserHeaderNames.contains(where: { name.equalsIgnoringCase($0) }) {
                hasBrowserHeader = true
            }
        }

        guard byteCount <= Self.maxHeaderBytes else { throw APIError(.requestHeaderFieldsTooLarge, .headTooLarge) }
        guard authorizationCount <= 1 else { throw APIError(.badRequest, .wrongParameterCount(name: "Authorization")) }
        let isHostOptional = head.version == .http1_0 && hostCount == 0
        guard hostCount == 1 || isHostOptional else { throw APIError(.badRequest, .wrongParameterCount(name: "Host")) }
        if needsCleaning {
            head.headers = HTTPHeaders(head.headers.compactMap(Self.cleaned))
        }
    }

    /// Replaces a non-ASCII value, and drops all cookies except ours.
    ///
    /// Hummingbird takes milliseconds to parse a header with thousands of cookies.
    private static func cleaned(_ header: (name: String, value: String)) -> (String, String)? {
        guard header.name.equalsIgnoringCase("cookie") else {
            return (header.name, header.value.isASCII ? header.value : nonASCIIPlaceholder)
        }
        return Sessions.cookie(in: header.value).map { (header.name, $0) }
    }

    /// Accepts only values that llhttp, the parser in NIO's decoder, also treats as chunked.
    ///
    /// llhttp skips spaces after `chunked`, but treats a tab as part of the word. If such a request also offers an
    /// upgrade, llhttp ends it after the head without an error, and the call would reach WeChat with an empty body.
    private mutating func checkTransferEncoding(_ value: String) throws(APIError) {
        let hasTab = value.utf8.contains(UInt8(ascii: "\t"))
        let isChunkedValue = value.trimmed.equalsIgnoringCase("chunked") && !hasTab
        guard isChunkedValue, head.version == .http1_1, !isChunked else {
            throw APIError(.notImplemented, .unsupportedHTTP(name: "Transfer-Encoding"))
        }
        isChunked = true
    }

    private mutating func checkExpectHeader(_ value: String) throws(APIError) {
        guard value.trimmed.equalsIgnoringCase("100-continue") else {
            throw APIError(.expectationFailed, .unsupportedHTTP(name: "Expect"))
        }
        expectsContinue = head.version == .http1_1
    }

    /// Extracts the path and query from the full URL that a client sends when it uses us as a proxy (RFC 9112, 3.2.2).
    private static func pathAndQuery(ofAbsoluteTarget target: String) throws(APIError) -> String {
        for scheme in ["http://", "https://"] where target.utf8.starts(with: scheme.utf8) {
            let rest = target.utf8.dropFirst(scheme.utf8.count).drop { !"/?".utf8.contains($0) }
            if rest.first == UInt8(ascii: "/") { return String(utf8: rest) }
        }
        throw APIError(.badRequest, .malformedRequest)
    }
}
