import Basics
package import FoundationEssentials
package import HTTPServer
import KeeperCore
package import Localization

/// One entry in the call log: a request to WeChat through the gateway, and its result.
package struct CallRecord: Hashable, Sendable {
    /// When the response started.
    package var at: Date
    package var node = ""
    /// The client ID, or empty for a keyless call.
    package var client: String
    /// The caller's address, or empty in a record from format 1.
    package var address = ""
    /// The app ID, or empty if the call has no app or was rejected before its app was known.
    package var app: String
    /// The path, with any segments that might be secret masked.
    package var path: String
    /// The HTTP status returned to the caller.
    package var status = 200
    package var errcode = 0
    /// WeChat's `rid` or WeCom's `hint`, which is sent only with an error.
    package var rid: String?
    /// The time from the request head to the start of the response.
    package var milliseconds = 0
    /// The code of our own error, if we rejected the call, could not send it or got no response from the API.
    package var error: String?
    /// The `errmsg` that the caller received for that error.
    package var errorMessage: Localized?

    package init(at: Date, client: String, app: String, path: String) {
        // Use the store's millisecond precision, so that a record equals its stored copy.
        self.at = Date(unixMilliseconds: at.unixMilliseconds)
        self.client = client
        self.app = app
        self.path = path
    }

    package var hasFailed: Bool { errcode != 0 || status >= 400 || error != nil }

    var startedAt: Date { Date(unixMilliseconds: at.unixMilliseconds - milliseconds) }

    /// What the failure means and what to do about it, if that is known.
    var explanation: Localized? {
        error == nil ? Explanation.of(errcode: errcode) : errorMessage
    }
}

extension CallRecord {
    /// Creates the entry for a request, or returns nil if it is not a call or its sender is unknown.
    ///
    /// Unauthenticated callers must not be able to fill the log.
    package init?(_ request: RequestRecord) {
        guard let call = request.call, let client = request.client else { return nil }
        self.init(at: call.respondedAt, client: client, app: request.app?.rawValue ?? "", path: request.path)
        address = request.address.description
        status = call.status
        errcode = call.errcode
        rid = call.rid
        milliseconds = Int(call.duration.milliseconds)
        error = request.error?.code
        errorMessage = request.error?.fullText
    }
}
