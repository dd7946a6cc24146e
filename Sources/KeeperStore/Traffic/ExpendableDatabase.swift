import Dispatch
import FoundationEssentials
import GRDB
import Glibc
import KeeperCore
import NIOCore
import NIOPosix
import Synchronization
import Threads

/// An SQLite file for what a node can do without, and which must never get in the way of its tokens.
///
/// It is opened on demand, and again after any error. A damaged file is deleted and begun anew. Nothing is written
/// while the disk is nearly full, and nobody waits longer than `TrafficLimits.timeout` for a disk that hangs.
final class ExpendableDatabase: Sendable {
    /// Twice what the state file of the largest installation needs in order to be rewritten.
    static let minFreeBytes = 128 << 20
    /// A disk that hangs would otherwise collect commands without end.
    private static let maxWaitingCommands = 100
    /// A power cut may cost the last seconds, but cannot damage the file; and no command waits for `fsync`.
    private static let settings = """
        PRAGMA journal_mode = WAL;
        PRAGMA synchronous = NORMAL;
        PRAGMA journal_size_limit = 4194304;
        PRAGMA cache_size = -512;
        """

    private enum State {
        case unopened
        case open(DatabaseQueue)
        case closed
    }

    private let folder: String
    private let path: String
    private let schema: String
    private let minFreeBytes: Int
    /// All use of the file happens here, because it blocks.
    private let queue = DispatchQueue(label: "sqlite")
    private let state = Mutex(State.unopened)
    private let waitingCount = Atomic(0)

    /// - Parameter schema: statements that create whatever is missing.
    init(name: String, in folder: String, schema: String, minFreeBytes: Int) {
        self.folder = folder
        self.schema = schema
        self.minFreeBytes = minFreeBytes
        path = "\(folder)/\(name)"
    }

    func read<Value: Sendable>(_ body: @escaping @Sendable (Database) throws -> Value) async throws(StoreError) -> Value
    {
        try await perform { try self.connection().inDatabase(body) }
    }

    /// Runs `body` in a transaction.
    func write<Value: Sendable>(
        _ body: @escaping @Sendable (Database) throws -> Value
    ) async throws(StoreError) -> Value {
        try await perform {
            try self.requireRoom()
            return try self.connection().write(body)
        }
    }

    func close() async {
        try? await perform { self.state.withLock { $0 = .closed } }
    }

    private func perform<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws(StoreError) -> Value {
        guard waitingCount.load(ordering: .relaxed) < Self.maxWaitingCommands else { throw .timedOut }
        waitingCount.add(1, ordering: .relaxed)
        let promise = MultiThreadedEventLoopGroup.singleton.any().makePromise(of: Result<Value, StoreError>.self)
        queue.async {
            promise.succeed(Result(catching: work).mapError(self.recover))
            self.waitingCount.subtract(1, ordering: .relaxed)
        }
        guard let outcome = await promise.futureResult.value(before: .now + TrafficLimits.timeout) else {
            throw .timedOut
        }
        return try outcome.get()
    }

    // MARK: On the queue

    private func connection() throws -> DatabaseQueue {
        try state.withLock { state in
            switch state {
            case .open(let connection):
                return connection
            case .closed:
                throw StoreError.closed
            case .unopened:
                let connection = try openFile()
                state = .open(connection)
                return connection
            }
        }
    }

    private func openFile() throws -> DatabaseQueue {
        if !FileManager.default.fileExists(atPath: path) {
            try requireRoom()
            // SQLite would make the file readable by everybody. Its other files get the mode of this one.
            // SAFETY: C reads the path only during the call.
            let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
            guard descriptor >= 0 else { throw StoreError.file(path) }
            Glibc.close(descriptor)
        }
        let connection = try DatabaseQueue(path: path)
        try connection.inDatabase { try $0.execute(sql: Self.settings + schema) }
        return connection
    }

    private func requireRoom() throws(StoreError) {
        var disk = statvfs()
        // SAFETY: `statvfs` reads the path and fills the struct, and keeps no pointer to either.
        guard unsafe statvfs(folder, &disk) == 0 else { throw .file(folder) }
        // A file system may report any figures, and a product of integers would trap if it overflowed.
        let freeBytes = Double(disk.f_bavail) * Double(disk.f_frsize)
        guard freeBytes >= Double(minFreeBytes) else { throw .file(path, code: ENOSPC) }
    }

    /// Lets the next command start afresh, and words the error without SQLite's text, which may quote data.
    private func recover(from error: any Error) -> StoreError {
        if let error = error as? StoreError { return error }
        state.withLock { $0 = .unopened }

        // Any other error is a value of the wrong type.
        let code = (error as? DatabaseError)?.resultCode ?? .SQLITE_CORRUPT
        if code == .SQLITE_CORRUPT || code == .SQLITE_NOTADB {
            for suffix in ["", "-wal", "-shm"] {
                try? FileManager.default.removeItem(atPath: path + suffix)
            }
            return .rejected(.systemError(Excerpt("\(path) was damaged, and has been deleted")))
        }
        return .file(path, code: code == .SQLITE_FULL ? ENOSPC : EIO)
    }
}
