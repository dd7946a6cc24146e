import Basics
import CallLog
import KeeperConfiguration
import Storage
import TestSupport

extension Traffic {
    /// Traffic with SQLite in `folder`, which is not touched unless the traffic runs or is asked something.
    convenience init(_ configuration: Configuration, folder: String = "/nonexistent", log: LogBook = LogBook()) {
        let store = SQLiteTrafficStore(folder: folder)
        self.init(configuration, store: store, keyring: Keyring(Secret("secret")), logsCalls: false, logger: log.logger)
    }
}
