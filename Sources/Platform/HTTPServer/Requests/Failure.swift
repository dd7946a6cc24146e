package import HTTPTypes
package import Localization

/// What a handler throws; the caller gets `{"errcode": N, "errmsg": "…"}`.
package struct Failure: Error {
    package var status: HTTPResponse.Status
    package var message: Message
    /// The id of the client that was refused, if it is known; the log is throttled for each client by itself.
    package var client: String?
    /// WeChat's code, if there is one; otherwise the status takes its place.
    package var errcode: Int?
    package var retryAfter: Duration?
    /// Whether to answer with HTTP 200 as WeChat does; `status` then only counts in the log and the metrics.
    private(set) var isWeChatStyle = false
    /// Whether it is only counted, and not logged.
    private(set) var isRoutine = false

    package init(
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
    package static var keyMissing: Failure {
        var failure = Failure(.unauthorized, .keyMissing)
        failure.isRoutine = true
        return failure
    }

    /// A mistake in a request for which WeChat has an errcode of its own.
    package static func weChat(_ errcode: Int, _ message: Message) -> Failure {
        Failure(.badRequest, message, errcode: errcode)
    }

    /// The failure in the only form that SDKs understand: HTTP 200 and one of WeChat's errcodes.
    package var inWeChatStyle: Failure {
        var failure = self
        failure.isWeChatStyle = true
        failure.errcode = errcode ?? closestWeChatErrcode
        return failure
    }

    private var closestWeChatErrcode: Int {
        switch status {
        case .unauthorized: 40_001  // invalid credential
        case .forbidden: 48_001  // api unauthorized
        case .contentTooLarge, .unsupportedMediaType: 47_001  // data format error
        case .tooManyRequests: 45_011  // api minute-quota reach limit
        default: -1  // system error, which SDKs repeat
        }
    }
}
