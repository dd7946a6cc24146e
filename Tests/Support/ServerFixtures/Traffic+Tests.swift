import Basics
import CallLog
import KeeperConfiguration
import Storage
import TestSupport

extension Traffic {
    /// Uses SQLite in `folder`, which is not accessed until this is run or queried.
    convenience init(_ configuration: Configuration, folder: String = "/nonexistent", log: LogRecorder = LogRecorder())
    {
        let store = SQLiteTrafficStore(folder: folder)
        self.init(configuration, store: store, keyring: Keyring(Secret("secret")), logsCalls: false, logger: log.logger)
    }
}
