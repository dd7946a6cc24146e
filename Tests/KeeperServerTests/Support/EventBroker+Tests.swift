import Basics
import KeeperConfiguration
import KeeperStore
import TestSupport
import WeChatCallbacks

extension EventBroker {
    /// A broker that can store nothing.
    convenience init(directory: CurrentDirectory) {
        let inbox = SQLiteInbox(folder: "/dev/null/state", maxBytes: 1 << 20)
        self.init(directory: directory, inbox: inbox, spool: nil, secret: Secret("secret"), logger: LogBook().logger)
    }
}
