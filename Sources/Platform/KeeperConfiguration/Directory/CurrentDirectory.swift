import Synchronization

/// The node's one directory of apps and clients; any thread may read it.
package final class CurrentDirectory: Sendable {
    private let current: Mutex<Directory>

    package init(_ directory: Directory) {
        current = Mutex(directory)
    }

    /// A request takes this once, and so sees no change halfway.
    package var value: Directory { current.withLock { $0 } }

    /// Only the node's loop calls this, at the moment when its tokens fit the new apps.
    package func replace(with next: Directory) {
        // The previous directory may be large, and is freed outside the lock.
        let previous = value
        current.withLock { $0 = next }
        extendLifetime(previous)
    }
}
