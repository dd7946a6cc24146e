package import HTTPTypes
package import Localization

/// An error thrown by a handler.
///
/// It is sent to the caller as `{"errcode": N, "errmsg": "…"}`.
package struct APIError: Error {
    package var status: HTTPResponse.Status
    package var message: Message
    /// The id of the rejected client, if known, so that logging can be throttled per client.
    package var client: String?
    /// WeChat's errcode for this error, or nil to send the HTTP status as the errcode.
    package var errcode: Int?
    package var retryAfter: Duration?
    /// Whether to respond with HTTP 200 as WeChat does.
    ///
    /// If so, `status` is used only for logging.
    private(set) var isWeChatStyle = false
    /// Whether the failure is too common to log.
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

    /// The error for a request without a key.
    ///
    /// It is not logged, because a browser's first request never has a key.
    package static var keyMissing: APIError {
        var failure = APIError(.unauthorized, .keyMissing)
        failure.isRoutine = true
        return failure
    }

    /// Creates a bad request error that has a matching WeChat errcode.
    package static func weChat(_ errcode: Int, _ message: Message) -> APIError {
        APIError(.badRequest, message, errcode: errcode)
    }

    package func with(errcode: Int) -> APIError {
        var failure = self
        failure.errcode = errcode
        return failure
    }

    /// The failure in the only form that SDKs understand: HTTP 200 and one of WeChat's errcodes.
    package var inWeChatStyle: APIError {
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
        default: -1  // system error, which SDKs retry
        }
    }
}
