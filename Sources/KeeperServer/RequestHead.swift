import Basics
import HTTPTypes
import KeeperCore
import KeeperMessages
import NIOHTTP1

/// What the connection needs from a request's head, checked in one pass over its bytes.
///
/// Nothing here may look at `Character`s: a few kilobytes of combining marks would block the event loop.
struct RequestHead {
    static let maxTargetBytes = 4096
    static let maxHeaderBytes = 8192
    static let maxHeaderCount = 100
    /// The whole head, with its separators.
    static let maxBytes = maxTargetBytes + maxHeaderBytes + 512

    private(set) var authorization: String?
    /// All `X-Forwarded-For` headers as one list.
    private(set) var forwardedFor: String?
    private(set) var contentLength = 0
    private(set) var isChunked = false
    private(set) var expectsContinue = false
    private(set) var offersUpgrade = false
    private(set) var isFromBrowser = false
    private(set) var headerBytes = 0

    var hasBody: Bool { isChunked || contentLength > 0 }

    private init() {}

    /// Throws if the head is too large, or ambiguous in a way that NIO's parser lets through (RFC 9112).
    init(_ head: HTTPRequestHead) throws(Failure) {
        var hosts = 0
        for (name, value) in head.headers {
            headerBytes += name.utf8.count + value.utf8.count
            switch Header(name.utf8.span) {
            case .host: hosts += 1
            case .upgrade: offersUpgrade = true
            case .expect:
                guard value.trimmed.matches("100-continue") else { throw .unsupported("Expect", .expectationFailed) }
                expectsContinue = head.version == .http1_1
            case .authorization:
                guard authorization == nil else { throw .notOnce("Authorization") }
                authorization = value
            case .contentLength: contentLength = Int(value.trimmed) ?? .max
            case .forwardedFor:
                let hops = value.isASCII ? value : "?"
                forwardedFor = forwardedFor.map { "\($0),\(hops)" } ?? hops
            case .transferEncoding:
                guard value.trimmed.matches("chunked"), head.version == .http1_1, !isChunked else {
                    throw .unsupported("Transfer-Encoding", .notImplemented)
                }
                isChunked = true
            case .browser: isFromBrowser = true
            case .connection, .other: break
            }
        }
        guard head.uri.utf8.count <= Self.maxTargetBytes else { throw .headTooLarge(.uriTooLong) }
        guard headerBytes <= Self.maxHeaderBytes else { throw .headTooLarge(.requestHeaderFieldsTooLarge) }
        guard hosts == 1 || (hosts == 0 && head.version == .http1_0) else { throw .notOnce("Host") }
    }
}

extension RequestHead {
    /// Recognises a complete `GET /token` in the plainest HTTP/1.1, for which NIO's decoder would add a third to the cost.
    ///
    /// Returns nil for anything else, including every header that could change where a request ends.
    static func scanPlainRead(_ bytes: Span<UInt8>) -> (target: String, head: RequestHead, length: Int)? {
        let end = min(bytes.count, maxTargetBytes)
        var (index, head, hosts) = (0, RequestHead(), 0)
        func take(while isAllowed: (UInt8) -> Bool) -> Range<Int> {
            var next = index
            while next < end, isAllowed(bytes[next]) { next += 1 }
            return exchange(&index, with: next)..<next
        }
        func skip(_ text: StaticString) -> Bool {
            let count = text.utf8CodeUnitCount
            guard index + count <= end else { return false }
            for offset in 0..<count where unsafe bytes[index + offset] != text.utf8Start[offset] { return false }
            index += count
            return true
        }
        func text(_ range: Range<Int>) -> String {
            unsafe bytes.extracting(range).withUnsafeBufferPointer { unsafe String(decoding: $0, as: UTF8.self) }
        }
        guard skip("GET /token") else { return nil }
        let target = "GET ".utf8.count..<take { 0x21...0x7E ~= $0 }.upperBound
        guard skip(" HTTP/1.1\r\n") else { return nil }
        for _ in 0..<maxHeaderCount {
            if skip("\r\n") { return hosts == 1 ? (text(target), head, index) : nil }
            let name = bytes.extracting(
                take { 0x61...0x7A ~= $0 | 0x20 || 0x30...0x39 ~= $0 || $0 == UInt8(ascii: "-") }
            )
            guard !name.isEmpty, skip(": ") else { return nil }
            let value = take { 0x20...0x7E ~= $0 }
            guard skip("\r\n") else { return nil }
            switch Header(name) {
            case .other: break
            case .host: hosts += 1
            case .authorization where head.authorization == nil: head.authorization = text(value)
            case .forwardedFor where head.forwardedFor == nil: head.forwardedFor = text(value)
            case .connection where bytes.extracting(value).matches("keep-alive"): break
            default: return nil
            }
        }
        return nil
    }

    /// The headers that matter before the router.
    private enum Header {
        case host, authorization, forwardedFor, connection, upgrade, expect, contentLength, transferEncoding, browser,
            other

        init(_ name: Span<UInt8>) {
            switch name.count {
            case 4 where name.matches("host"): self = .host
            case 6 where name.matches("expect"): self = .expect
            case 7 where name.matches("upgrade"): self = .upgrade
            case 13 where name.matches("authorization"): self = .authorization
            case 14 where name.matches("content-length"): self = .contentLength
            case 15 where name.matches("x-forwarded-for"): self = .forwardedFor
            case 17 where name.matches("transfer-encoding"): self = .transferEncoding
            case 10 where name.matches("connection"), 16 where name.matches("proxy-connection"): self = .connection
            case 6 where name.matches("origin"), 7 where name.matches("referer"): self = .browser
            case 14 where name.matches("sec-fetch-site"): self = .browser
            default: self = .other
            }
        }
    }
}

extension HTTPRequest {
    /// The request for the router, in ASCII only, so that comparing its strings is comparing bytes.
    ///
    /// `RequestDecoder` has percent-encoded other bytes in the target; a header value that has any becomes `?`.
    init(sanitizing head: HTTPRequestHead) throws(Failure) {
        guard let method = Method(head.method.rawValue), Route.methods.contains(method) else {
            throw .unsupported(head.method.rawValue, .notImplemented)
        }
        var target = Array(head.uri.utf8)[...]
        if let scheme = ["http://", "https://"].first(where: { target.starts(with: $0.utf8) }) {
            target = target.dropFirst(scheme.utf8.count).drop { $0 != UInt8(ascii: "/") && $0 != UInt8(ascii: "?") }
        }
        guard target.first == UInt8(ascii: "/") else { throw Failure(.badRequest, .malformedRequest) }
        self.init(method: method, scheme: nil, authority: nil, path: String(decoding: target, as: UTF8.self))
        for (name, value) in head.headers where !name.matches("connection") {
            let value = value.isASCII ? value : "?"
            if name.matches("host") {
                authority = value
            } else if let name = HTTPField.Name(name) {
                headerFields.append(HTTPField(name: name, value: value))
            }
        }
    }
}

extension String {
    var isASCII: Bool { utf8Span.isKnownASCII || utf8.allSatisfy { $0 < 0x80 } }

    /// Whether the bytes are those of `lowercase`, ignoring ASCII case.
    func matches(_ lowercase: StaticString) -> Bool { utf8.span.matches(lowercase) }
}

extension Span<UInt8> {
    fileprivate func matches(_ lowercase: StaticString) -> Bool {
        guard count == lowercase.utf8CodeUnitCount else { return false }
        for index in indices {
            let byte = self[index] &- UInt8(ascii: "A") < 26 ? self[index] | 0x20 : self[index]
            if unsafe byte != lowercase.utf8Start[index] { return false }
        }
        return true
    }
}
