import Localization
import Logging
import Synchronization

/// Logs one message a minute and drops the rest, for a failure that can repeat for hours.
///
/// It does not compare messages, so one failure can hide another that is logged through the same instance.
final class ThrottledLogger: Sendable {
    private static let interval = Duration.seconds(60)

    private let logger: Logger
    private let quietUntil = Mutex(ContinuousClock.now)

    init(_ logger: Logger) {
        self.logger = logger
    }

    func log(_ message: Message) {
        quietUntil.withLock { quietUntil in
            guard .now >= quietUntil else { return }
            quietUntil = .now + Self.interval
            logger.log(message)
        }
    }
}
