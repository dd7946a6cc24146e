import Dispatch
package import FoundationEssentials
package import GRDB
import Glibc
package import KeeperCore
import NIOCore
import NIOPosix
import Synchronization
import SystemPackage
import Threads

/// An SQLite file in a node's state directory.
///
/// Database failures must never affect the node's tokens. The file is opened on demand, and reopened after any error. A
/// corrupt file is renamed and replaced with an empty one. Additions are rejected while the disk is nearly full, and
/// calls time out after three seconds if the disk hangs, and sooner from then on. They still run later, in order.
package final class NodeDatabase: Sendable {
    package enum Write: Sendable {
        /// A power failure may undo the write, but cannot corrupt the file.
        case addition
        /// The write is on disk when the call returns.
        case durableAddition
        /// Like `addition`, but needs no free space, so it also runs while the disk is nearly full.
        case removal
    }

    /// Copies any readable rows from a damaged database into its replacement.
    ///
    /// It runs in a transaction. It must skip what it cannot read, and throw only if it cannot write, in which case the
    /// next command tries again.
    package typealias Salvage = @Sendable (_ old: Database, _ new: Database) throws -> Void

    private static let timeout = Duration.seconds(3)
    /// The timeout once the disk is known to hang, so that a series of calls, as at shutdown, does not take long.
    private static let stalledTimeout = Duration.milliseconds(250)
    /// Twice the space needed to rewrite the state file of the largest installation.
    package static let minFreeBytes = 128 << 20
    /// More than the WAL files grow and shrink by.
    private static let headroomBytes = 16 << 20
    /// Without this limit, commands would pile up while the disk hangs.
    private static let maxWaitingCommands = 2000
    /// Other commands wait while the file is rebuilt, so that has to take much less than `timeout`.
    private static let maxRebuildBytes = 8 << 20
    /// The errors of a file system without byte-range locks or shared memory.
    private static let lockErrors: [ResultCode] = [
        .SQLITE_BUSY, .SQLITE_PROTOCOL, .SQLITE_IOERR_LOCK, .SQLITE_IOERR_RDLOCK, .SQLITE_IOERR_SHMLOCK,
        .SQLITE_IOERR_SHMMAP,
    ]
    /// Without `auto_vacuum`, the file would never shrink after filling the disk.
    private static let settings = """
        PRAGMA auto_vacuum = FULL;
        PRAGMA journal_mode = WAL;
        PRAGMA journal_size_limit = 4194304;
        PRAGMA cache_size = -512;
        PRAGMA secure_delete = ON;
        """

    private enum State {
        case unopened
        case open(DatabaseQueue, files: [FileID?])
        case closed
    }

    private struct FileID: Equatable {
        let device: DeviceID
        let inode: Inode
    }

    private let directory: String
    private let path: String
    private let migrations: [String]
    private let minFreeBytes: Int
    private let salvage: Salvage?
    /// All file access runs on this queue, because it blocks.
    private let queue = DispatchQueue(label: "sqlite")
    private let state = Mutex(State.unopened)
    private let lastError = Mutex<StoreError?>(nil)
    private let waitingCount = Atomic(0)
    private let finishedCount = Atomic(0)
    /// The `finishedCount` when the last call that timed out began.
    ///
    /// The disk hangs if that is still the count.
    private let countAtStall = Mutex<Int?>(nil)
    private let hasRebuilt = Atomic(false)

    /// - Parameters:
    ///   - migrations: The SQL for each version of the schema. Each runs once per file, so only append to this list.
    ///   - salvage: Recovers data that must not be lost. If set, a file that is deleted or replaced while it is open is
    ///     also restored before the next write.
    package init(
        name: String,
        in directory: String,
        migrations: [String],
        minFreeBytes: Int = minFreeBytes,
        salvage: Salvage? = nil
    ) {
        self.directory = directory
        self.migrations = migrations
        self.minFreeBytes = minFreeBytes
        self.salvage = salvage
        path = "\(directory)/\(name)"
    }

    /// When a corrupt or foreign file was last set aside, by this process or an earlier one.
    ///
    /// The check runs on the caller's thread.
    package var damagedAt: Date? {
        Self.status(of: damagedPath).map { Date(timeIntervalSince1970: Double($0.st_mtim.tv_sec)) }
    }

    /// Whether the file exists.
    ///
    /// The check runs on the caller's thread.
    package var exists: Bool { FileManager.default.fileExists(atPath: path) }

    /// Returns and clears the latest error, other than a timeout, so that one place can report for all callers.
    package func takeLastError() -> StoreError? {
        lastError.withLock { $0.take() }
    }

    /// Runs `body` outside a transaction.
    package func read<Value: Sendable>(
        _ body: @escaping @Sendable (Database) throws -> Value
    ) async throws(StoreError) -> Value {
        try await perform { try self.connection().inDatabase(body) }
    }

    /// Runs `body` in a transaction.
    package func write<Value: Sendable>(
        _ kind: Write = .addition,
        _ body: @escaping @Sendable (Database) throws -> Value
    ) async throws(StoreError) -> Value {
        try await perform {
            do {
                try self.restoreIfUnlinked()
            } catch  where kind == .removal {
                // Even if the file cannot be restored, rows can still be removed from the open database.
            }
            let connection = try self.connection()
            if kind != .removal, (try? self.requireFreeSpace()) == nil {
                // Recently deleted data frees disk space only after a checkpoint.
                try connection.inDatabase { _ = try $0.checkpoint(.truncate) }
                try self.requireFreeSpace()
            }
            let level = kind == .durableAddition ? "FULL" : "NORMAL"
            try connection.inDatabase { try $0.execute(sql: "PRAGMA synchronous = \(level)") }
            return try connection.write(body)
        }
    }

    /// Throws unless a disk that was full has enough room again that it will not fill up with the next few writes.
    ///
    /// This really writes a megabyte, because the free space does not reflect quotas.
    package func checkHeadroom() async throws(StoreError) {
        try await write { db in
            try self.requireFreeSpace(plus: Self.headroomBytes)
            try db.execute(sql: "CREATE TABLE IF NOT EXISTS scratch AS SELECT zeroblob(1 << 20)")
        }
        try await write(.removal) { try $0.execute(sql: "DROP TABLE scratch") }
    }

    /// Erases the bytes of deleted and overwritten rows from the file and its WAL.
    ///
    /// `secure_delete` misses the copies that SQLite leaves in a page when it moves rows, so this also rebuilds the
    /// file, once per process. A file of more than 8 MB keeps those copies until it has shrunk and this is called again.
    package func eraseDeletedData() async throws(StoreError) {
        try await perform {
            try self.connection().inDatabase { db in
                try db.checkpoint(.truncate)
                let fileBytes = Self.status(of: self.path)?.size ?? 0
                guard fileBytes <= Self.maxRebuildBytes, !self.hasRebuilt.load(ordering: .relaxed) else { return }

                try self.requireFreeSpace()
                try db.execute(sql: "VACUUM")
                try db.checkpoint(.truncate)
                self.hasRebuilt.store(true, ordering: .relaxed)
            }
        }
    }

    /// Closes the file permanently.
    package func close() async {
        try? await perform { self.state.withLock { $0 = .closed } }
    }

    private func perform<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws(StoreError) -> Value {
        guard waitingCount.load(ordering: .relaxed) < Self.maxWaitingCommands else { throw .timedOut }
        waitingCount.add(1, ordering: .relaxed)
        let countAtStart = finishedCount.load(ordering: .relaxed)
        let isStalled = countAtStall.withLock { $0 == countAtStart }
        let timeout = isStalled ? Self.stalledTimeout : Self.timeout

        let promise = MultiThreadedEventLoopGroup.singleton.any().makePromise(of: Result<Value, StoreError>.self)
        queue.async {
            let result = Result(catching: work).mapError(self.recover)
            self.finishedCount.add(1, ordering: .relaxed)
            promise.succeed(result)
            self.waitingCount.subtract(1, ordering: .relaxed)
        }
        guard let outcome = await promise.futureResult.value(before: .now + timeout) else {
            countAtStall.withLock { $0 = countAtStart }
            throw .timedOut
        }
        if case .failure(let error) = outcome {
            lastError.withLock { $0 = error }
        }
        return try outcome.get()
    }

    // MARK: On the queue

    private func connection() throws -> DatabaseQueue {
        switch state.withLock({ $0 }) {
        case .open(let connection, _):
            return connection
        case .closed:
            throw StoreError.closed
        case .unopened:
            // SQLite would mistake a truncated file for a new one.
            if Self.status(of: path)?.size == 0 {
                setAside()
            }
            let connection = try openFile()
            if Self.status(of: salvagePath) != nil {
                try salvageRows(into: connection)
                Self.moveDatabase(from: salvagePath, to: damagedPath)
            }
            let files = fileIDs
            state.withLock { $0 = .open(connection, files: files) }
            return connection
        }
    }

    private func openFile() throws -> DatabaseQueue {
        if !exists {
            try createEmptyFile(at: path)
        }
        defer {
            // If SQLite could not write to the new file, the next attempt would mistake it for a truncated one.
            if Self.status(of: path)?.size == 0 {
                try? FileManager.default.removeItem(atPath: path)
            }
        }
        let connection = try DatabaseQueue(path: path)
        try connection.inDatabase { try $0.execute(sql: Self.settings) }

        var migrator = DatabaseMigrator()
        for (index, sql) in migrations.enumerated() {
            migrator.registerMigration("v\(index + 1)") { try $0.execute(sql: sql) }
        }
        try migrator.migrate(connection)
        return connection
    }

    /// Creates the file with mode 0600, because SQLite would make it world-readable.
    ///
    /// SQLite's auxiliary files inherit this mode.
    private func createEmptyFile(at path: String) throws(StoreError) {
        try requireFreeSpace()
        do {
            try FileDescriptor.openPrivate(path, .writeOnly, options: [.create, .truncate]).close()
        } catch {
            throw .file(path, code: error.errnoValue)
        }
    }

    private func requireFreeSpace(plus extraBytes: Int = 0) throws(StoreError) {
        var disk = statvfs()
        // SAFETY: `statvfs` reads the path and fills the struct, and keeps no pointer to either.
        guard unsafe statvfs(directory, &disk) == 0 else { throw .file(directory) }
        // Use `Double`, because a file system may report any values and an integer overflow would trap.
        let freeBytes = Double(disk.f_bavail) * Double(disk.f_frsize)
        guard freeBytes >= Double(minFreeBytes) + Double(extraBytes) else {
            throw .rejected(.file(.lowOnSpace, path: path))
        }
    }

    // MARK: Recovery

    /// Where a damaged file stays until its rows have been salvaged, so that a restart resumes the work.
    private var salvagePath: String { path + ".salvaging" }
    private var damagedPath: String { path + ".damaged" }

    /// Identifies the files currently at the database and WAL paths.
    private var fileIDs: [FileID?] {
        [path, path + "-wal"].map { Self.status(of: $0).map { FileID(device: $0.deviceID, inode: $0.inode) } }
    }

    private static func status(of path: String) -> Stat? {
        try? FilePath(path).stat()
    }

    /// Writes the open database back to its path if its files have been deleted or replaced.
    ///
    /// SQLite would keep committing to the unlinked files, which vanish when the process exits. If this throws, the
    /// connection stays open, because it has the only copy.
    private func restoreIfUnlinked() throws(StoreError) {
        guard salvage != nil, case .open(let connection, let files) = state.withLock({ $0 }) else { return }
        guard files != fileIDs else { return }

        let copyPath = path + ".new"
        try createEmptyFile(at: copyPath)
        do {
            try connection.vacuum(into: copyPath)
            try connection.close()
            setAside()
            try FileManager.default.moveItem(atPath: copyPath, toPath: path)
        } catch {
            throw (error as? DatabaseError).map(storeError) ?? .file(path, code: error.errnoValue)
        }
    }

    private func setAside() {
        state.withLock { $0 = .unopened }
        Self.moveDatabase(from: path, to: salvagePath)
    }

    private static func moveDatabase(from source: String, to destination: String) {
        for suffix in ["", "-wal", "-shm"] {
            try? FileManager.default.removeItem(atPath: destination + suffix)
            try? FileManager.default.moveItem(atPath: source + suffix, toPath: destination + suffix)
        }
        try? FileManager.default.setAttributes([.modificationDate: Date.now], ofItemAtPath: destination)
    }

    private func salvageRows(into connection: DatabaseQueue) throws {
        var readOnly = Configuration()
        readOnly.readonly = true
        // This makes SQLite tolerate a file that is shorter than its header says.
        readOnly.prepareDatabase { try $0.execute(sql: "PRAGMA writable_schema = ON") }
        guard let salvage, let old = try? DatabaseQueue(path: salvagePath, configuration: readOnly) else { return }
        try connection.write { new in
            try old.inDatabase { try salvage($0, new) }
        }
    }

    /// Makes the next command reopen the file, or replace it if it is corrupt.
    private func recover(from error: any Error) -> StoreError {
        if let error = error as? StoreError { return error }
        state.withLock { state in
            if case .open = state {
                state = .unopened
            }
        }

        // Any other error means that a value has the wrong type.
        guard let error = error as? DatabaseError, ![.SQLITE_CORRUPT, .SQLITE_NOTADB].contains(error.resultCode) else {
            setAside()
            return .rejected(.systemError(Excerpt("\(path) was corrupt and has been recreated")))
        }
        return storeError(for: error)
    }

    /// Quotes only the generic text for the error's code, because its own message may contain data.
    private func storeError(for error: DatabaseError) -> StoreError {
        if error.resultCode == .SQLITE_FULL { return .file(path, code: ENOSPC) }
        let isAboutLocks = Self.lockErrors.contains(error.extendedResultCode)
        let detail = Excerpt("SQLite error \(error.extendedResultCode)")
        return .rejected(.file(isAboutLocks ? .cannotLock : .inaccessible, path: path, detail: detail))
    }
}
