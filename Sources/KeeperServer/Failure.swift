import Basics
import HTTPTypes
import HummingbirdCore
import KeeperCore
import KeeperMessages
import NIOCore
import NIOHTTP1

/// What a handler throws; the caller gets `{"errcode": N, "errmsg": "…"}`.
struct Failure: Error {
    var status: HTTPResponse.Status
    var message: Message
    /// The id of the client that was refused, if it is known; the log is throttled for each client by itself.
    var client: String?
    /// WeChat's code, if there is one; otherwise the status takes its place.
    var errcode: Int?
    var retryAfter: Duration?
    /// Whether to answer with HTTP 200 as WeChat does; `status` then only counts in the log and the metrics.
    private(set) var isWeChatStyle = false
    /// Whether it is only counted, and not logged.
    private(set) var isRoutine = false

    init(
        _ status: HTTPResponse.Status,
        _ message: Message,
        client: String? = nil,
        errcode: Int? = nil,
        retryAfter: Duration? = nil
    ) {
        self.status = status
        self.message = message
        self.client = client
        self.errcode = errcode
        self.retryAfter = retryAfter
    }

    /// The answer to a request without a key, which is not worth a line in the log: every browser starts with one.
    static var keyMissing: Failure {
        var failure = Failure(.unauthorized, .keyMissing)
        failure.isRoutine = true
        return failure
    }

    /// The failure in the only form that SDKs understand.
    var inWeChatStyle: Failure {
        var failure = self
        failure.isWeChatStyle = true
        failure.errcode =
            errcode ?? [401: 40_001, 403: 48_001, 413: 47_001, 415: 47_001, 429: 45_011][status.code] ?? -1
        return failure
    }

    func json(in language: Language) -> String {
        #"{"errcode":\#(errcode ?? status.code),"errmsg":\#(JSON.quoted(message.sentence(in: language)))}"#
    }

    func response(in language: Language) -> Response {
        var response = Response(json(in: language).utf8, status: isWeChatStyle ? .ok : status)
        response.headers[.retryAfter] = retryAfter.map { String(max(1, ($0.milliseconds + 999) / 1000)) }
        if response.status == .unauthorized { response.headers[.wwwAuthenticate] = #"Basic realm="wxkeeper""# }
        return response
    }
}

extension Failure {
    /// What to answer when NIO's parser gives up.
    init(parsing error: any Error) {
        switch error as? HTTPParserError {
        case .headerOverflow: self = .headTooLarge(.requestHeaderFieldsTooLarge)
        case .invalidVersion: self.init(.httpVersionNotSupported, .malformedRequest)
        default: self.init(.badRequest, .malformedRequest)
        }
    }

    static func headTooLarge(_ status: HTTPResponse.Status) -> Failure { Failure(status, .headTooLarge) }

    static func notOnce(_ name: String) -> Failure { Failure(.badRequest, .notOnce(name: name)) }

    static func unsupported(_ name: String, _ status: HTTPResponse.Status) -> Failure {
        Failure(status, .unsupportedHTTP(name: name))
    }
}

extension Response {
    /// A response with these bytes, which are JSON unless `type` says otherwise.
    init(
        _ bytes: some Sequence<UInt8>,
        type: String = "application/json; charset=utf-8",
        status: HTTPResponse.Status = .ok
    ) {
        self.init(status: status, headers: [.contentType: type], body: .init(byteBuffer: ByteBuffer(bytes: bytes)))
    }

    /// A response with a value as JSON, its keys in snake case.
    init(json value: some Encodable, status: HTTPResponse.Status = .ok) {
        self.init(JSON.encode(value, snakeCase: true), status: status)
    }

    /// A response with JSON that holds a credential, or something made with it.
    init(_ json: some Sequence<UInt8>, from reading: Reading) {
        self.init(json)
        if let name = HTTPField.Name("X-Wxkeeper-Epoch") { headers[name] = String(reading.credential.epoch) }
    }
}

extension Request {
    /// A header that HTTPTypes has no name for.
    func header(_ name: String) -> String? { HTTPField.Name(name).flatMap { headers[$0] } }
}
