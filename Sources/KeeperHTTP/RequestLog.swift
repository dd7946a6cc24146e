package import Basics
import HTTPTypes
package import KeeperMessages
package import Logging
import Synchronization

/// The log for what callers can cause: it counts refusals, and keeps a flood of them from filling the disk.
package final class RequestLog: Sendable {
    private static let refusingStatuses: [HTTPResponse.Status] = [.unauthorized, .forbidden, .tooManyRequests]

    private let logger: Logger
    private let throttled: ThrottledLogger
    /// These start at zero, or Prometheus's `increase` would miss the first refusal.
    private let counts = Mutex(Dictionary(uniqueKeysWithValues: refusingStatuses.map { ($0.code, 0) }))

    package init(_ logger: Logger) {
        self.logger = logger
        throttled = ThrottledLogger(logger)
    }

    /// How many requests were refused for their key, rights or rate, by HTTP status.
    package var refusalCounts: [Int: Int] { counts.withLock { $0 } }

    /// Counts and logs a failure if it is a refusal; without `isThrottled`, the caller must bound how often.
    package func note(_ failure: Failure, from address: IPAddress, isThrottled: Bool = true) {
        guard Self.refusingStatuses.contains(failure.status) else { return }
        counts.withLock { $0[failure.status.code, default: 0] += 1 }
        guard !failure.isRoutine else { return }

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

    /// Logs a kind of message at most once a minute for each client, and says how many were left out before it.
    package func warn(_ message: Message, client: String? = nil, metadata: Logger.Metadata = [:]) {
        throttled.log(message, about: client, metadata: metadata)
    }
}
