import Basics
import Callbacks
import KeeperConfiguration
import Storage
import TestSupport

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
