import Basics
import CallLog
import KeeperConfiguration
import Storage
import TestSupport

extension Traffic {
    /// Creates an instance backed by a SQLite database in `folder`.
    ///
    /// The directory isn't accessed until you run or query the instance.
    convenience init(_ configuration: Configuration, folder: String = "/nonexistent", log: LogRecorder = LogRecorder())
    {
        let store = SQLiteTrafficStore(folder: folder)
        self.init(configuration, store: store, keyring: Keyring(Secret("secret")), logsCalls: false, logger: log.logger)
    }
}
