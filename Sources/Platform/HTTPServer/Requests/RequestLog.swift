package import Basics
import HTTPTypes
package import Localization
package import Logging

/// Logs events that callers can trigger, with throttling so that a flood of rejections cannot fill the disk.
package final class RequestLog: Sendable {
    private static let rejectionStatuses: [HTTPResponse.Status] = [.unauthorized, .forbidden, .tooManyRequests]

    private let logger: Logger
    private let throttled: ThrottledLogger

    package init(_ logger: Logger) {
        self.logger = logger
        throttled = ThrottledLogger(logger)
    }

    /// Logs a failure if its status is 401, 403 or 429.
    ///
    /// If `isThrottled` is false, the calling code must limit the rate itself.
    package func record(_ failure: APIError, from address: IPAddress, isThrottled: Bool = true) {
        guard Self.rejectionStatuses.contains(failure.status), !failure.isRoutine else { return }

        let metadata: Logger.Metadata = [
            "audit": .stringConvertible(true),
            "address": "\(address)",
            "status": "\(failure.status.code)",
        ]
        if isThrottled {
            warn(failure.message, client: failure.client, metadata: metadata)
        } else {
            logger.log(failure.message, metadata: metadata)
        }
    }

    /// Logs each kind of message at most once a minute per client, along with how many were suppressed before it.
    package func warn(_ message: Message, client: String? = nil, metadata: Logger.Metadata = [:]) {
        throttled.log(message, about: client, metadata: metadata)
    }
}
