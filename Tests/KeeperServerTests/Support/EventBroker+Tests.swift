import Basics
import KeeperConfiguration
import KeeperStore
import TestSupport
import WeChatCallbacks

extension EventBroker {
    /// A broker that can store nothing.
    convenience init(directory: CurrentDirectory) {
        self.init(
            directory: directory,
            folder: "/dev/null/state",
            queue: nil,
            keyring: Keyring(Secret("secret")),
            maxDeliveries: 16,
            logger: LogBook().logger
        )
    }
}
