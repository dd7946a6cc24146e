package import Logging
import Synchronization

/// Logs each kind of message at most once a minute.
///
/// Use it for failures that can repeat for hours or that callers can cause.
package final class ThrottledLogger: Sendable {
    private struct Topic: Hashable {
        let code: String
        let subject: String?
    }

    private struct Suppression {
        let end: ContinuousClock.Instant
        var suppressedCount = 0
    }

    private static let interval = Duration.seconds(60)

    private let logger: Logger
    private let suppressions = Mutex<[Topic: Suppression]>([:])

    package init(_ logger: Logger) {
        self.logger = logger
    }

    /// Logs the message unless its code is throttled, and says how many were suppressed before it.
    ///
    /// Each `subject`, such as a client, is throttled separately and is never evicted, so it must not come from
    /// untrusted input.
    package func log(_ message: Message, about subject: String? = nil, metadata: Logger.Metadata = [:]) {
        guard let suppressedCount = checkThrottle(for: Topic(code: message.code, subject: subject)) else { return }
        var metadata = metadata
        if suppressedCount > 0 {
            metadata["suppressed"] = "\(suppressedCount)"
        }
        logger.log(message, metadata: metadata)
    }

    /// Returns nil while the topic is throttled, or else how many messages were suppressed since the last one.
    private func checkThrottle(for topic: Topic) -> Int? {
        let now = ContinuousClock.now
        return suppressions.withLock { suppressions in
            if let suppression = suppressions[topic], now < suppression.end {
                suppressions[topic]?.suppressedCount += 1
                return nil
            }
            let last = suppressions.updateValue(Suppression(end: now + Self.interval), forKey: topic)
            return last?.suppressedCount ?? 0
        }
    }
}
