import KeeperConfiguration
import KeeperHTTP
import Synchronization

/// The directory of apps and clients that the next request gets.
final class CurrentDirectory: Sendable {
    private let current: Mutex<Directory>

    init(_ configuration: Configuration) {
        current = Mutex(Directory(configuration))
    }

    var value: Directory { current.withLock { $0 } }

    func reload(_ configuration: Configuration) {
        let next = Directory(configuration)
        current.withLock { $0 = next }
    }
}
