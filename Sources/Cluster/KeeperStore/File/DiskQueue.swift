import Dispatch
package import KeeperCore
import Storage
import Synchronization
import Threads

/// Runs blocking work in a directory, one operation at a time, and waits up to two seconds for each.
///
/// An operation that has timed out cannot be stopped, and may finish at any time. The queue starts no other until
/// then, so a late write never replaces a newer one. All writes to a file must therefore go through the same queue.
package final class DiskQueue: Sendable {
    private static let timeout = Duration.seconds(2)

    private let folder: String
    private let queue = DispatchQueue(label: "disk")
    private let isWriting = Atomic(false)

    package init(folder: String) {
        self.folder = folder
    }

    /// Creates the directory and runs `work`.
    ///
    /// Cancellation is ignored, so that the process does not exit during its last writes.
    ///
    /// - Throws: `timedOut` after two seconds, or at once while an earlier operation is still running.
    package func run(_ work: @escaping @Sendable () throws(StoreError) -> Void) async throws(StoreError) {
        let isStillBusy = isWriting.exchange(true, ordering: .sequentiallyConsistent)
        guard !isStillBusy else { throw .timedOut }

        let (results, continuation) = AsyncStream<Result<Void, StoreError>>.makeStream()
        queue.async { [self] in
            let result = Result { () throws(StoreError) in
                try OpenFile.createDirectory(folder)
                try work()
            }
            isWriting.store(false, ordering: .sequentiallyConsistent)
            continuation.yield(result)
        }

        let wait = Task { await withTimeout(Self.timeout) { await results.first { _ in true } } }
        guard let result = await wait.value else { throw .timedOut }
        try result.get()
    }
}
