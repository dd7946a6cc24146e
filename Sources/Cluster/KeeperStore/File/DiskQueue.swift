import Dispatch
import KeeperCore
import Storage
import Synchronization
import Threads

/// Runs blocking writes to a directory, one at a time, and waits up to two seconds for each.
final class DiskQueue: Sendable {
    private static let timeout = Duration.seconds(2)

    private let folder: String
    private let queue = DispatchQueue(label: "disk")
    private let isWriting = Atomic(false)

    init(folder: String) {
        self.folder = folder
    }

    /// Creates the directory and runs `work`.
    ///
    /// If the disk hangs, one operation stays blocked and all later ones fail.
    func run(_ work: @escaping @Sendable () throws(StoreError) -> Void) async throws(StoreError) {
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

        let result = await withTimeout(Self.timeout) { await results.first { _ in true } }
        guard let result else { throw .timedOut }
        try result.get()
    }
}
