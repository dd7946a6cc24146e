import Localization
import Logging
import Synchronization

/// Logs a message only if it differs from the last one on its topic.
///
/// Use this for conditions that are checked repeatedly.
final class TopicLogger: Sendable {
    enum Topic {
        case address
        case settings
        case subscription
        case replication
        case budget
    }

    private let logger: Logger
    private let lastMessages = Mutex<[Topic: Message]>([:])

    init(_ logger: Logger) {
        self.logger = logger
    }

    /// Logs `message` if it is new.
    ///
    /// Pass nil when the condition has ended, so that it is logged again if it returns.
    func log(_ message: Message?, on topic: Topic) {
        let isNew = lastMessages.withLock { lastMessages in
            let isNew = lastMessages[topic] != message
            lastMessages[topic] = message
            return isNew
        }
        if isNew, let message {
            logger.log(message)
        }
    }
}
