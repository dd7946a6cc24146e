import FoundationEssentials
import Glibc
import Localization
import NIOCore
import NIOPosix
import Synchronization
import SystemPackage
import Threads

/// Manages the disk space for the copies of all uploads in flight.
///
/// The same disk often holds the node's state, and a node that cannot write its state stops renewing tokens. So the
/// copies share one size limit and always leave some space free.
final class Spool: Sendable {
    /// Enough for several of the largest files that WeChat accepts.
    private static let maxBytes = 100 << 20
    /// Enough to rewrite the state of the largest installation.
    private static let minFreeBytes = 64 << 20
    /// An upload holds its slot while it waits for the disk.
    private static let timeout = Duration.seconds(3)

    /// The default is not `/tmp`, which is often kept in memory.
    private let folder = ProcessInfo.processInfo.environment["TMPDIR"] ?? "/var/tmp"
    private let usedBytes = Mutex(0)
    /// The number of system calls that have timed out and are still blocked.
    private let overdueCount = Atomic(0)

    /// Runs system calls on NIO's thread pool, because disk I/O can block.
    ///
    /// `work` may outlive this call, and must keep its file alive. Until it has ended, later calls fail at once.
    private func onDisk<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws(Message) -> Value
    {
        guard overdueCount.load(ordering: .relaxed) == 0 else { throw .spoolHangs(folder: folder) }

        let loop = MultiThreadedEventLoopGroup.singleton.any()
        let pending = NIOThreadPool.singleton.runIfActive(eventLoop: loop) { Result(catching: work) }
        guard let result = await pending.value(before: .now + Self.timeout) else {
            overdueCount.add(1, ordering: .relaxed)
            pending.whenComplete { _ in self.overdueCount.subtract(1, ordering: .relaxed) }
            throw .spoolHangs(folder: folder)
        }
        return try result.mapError { Message.spoolUnusable(folder: folder, cause: "\($0)") }.get()
    }

    /// Creates an empty file, or throws if that fails.
    func makeFile() async throws(Message) -> File {
        try await onDisk { try File.create(in: self) }
    }

    private func reserve(_ byteCount: Int) throws(Message) {
        try usedBytes.withLock { usedBytes throws(Message) in
            guard usedBytes + byteCount <= Self.maxBytes else {
                throw Message.spoolFull(megabytes: Self.maxBytes >> 20)
            }
            usedBytes += byteCount
        }
    }

    private func release(_ byteCount: Int) {
        usedBytes.withLock { $0 -= byteCount }
    }
}

extension Spool {
    /// The copy of one upload, in an unlinked file whose space is freed when this object is released.
    ///
    /// Only one task may use it.
    final class File: Sendable {
        private let spool: Spool
        private let descriptor: CInt
        private let reservedBytes = Atomic(0)

        /// Swift 6.3's optimizer crashes on an initializer that throws while it holds an `Atomic`.
        fileprivate static func create(in spool: Spool) throws -> File {
            File(descriptor: try openUnlinkedFile(in: spool.folder), in: spool)
        }

        private init(descriptor: CInt, in spool: Spool) {
            self.descriptor = descriptor
            self.spool = spool
        }

        deinit {
            let byteCount = reservedBytes.load(ordering: .relaxed)
            NIOThreadPool.singleton.submit { [spool, descriptor] _ in
                close(descriptor)
                spool.release(byteCount)
            }
        }

        /// Appends bytes to the file.
        ///
        /// - Throws: If the spool or the disk is full, or the disk hangs. The copy is then unusable.
        func append(_ bytes: [UInt8]) async throws(Message) {
            try spool.reserve(bytes.count)
            reservedBytes.add(bytes.count, ordering: .relaxed)

            try await spool.onDisk { [self] in
                defer { extendLifetime(self) }
                guard Self.diskHasRoom(for: bytes.count, in: descriptor) else { throw Errno.noSpace }
                try FileDescriptor(rawValue: descriptor).writeAll(bytes)
            }
        }

        /// Reads exactly `count` of the appended bytes, or throws on a disk error.
        func read(_ count: Int, at offset: Int) async throws -> [UInt8] {
            try await spool.onDisk { [self] in
                defer { extendLifetime(self) }
                var bytes = [UInt8](repeating: 0, count: count)
                // SAFETY: `pread` writes no more than the array holds, and keeps no pointer to it.
                let readCount = unsafe pread(descriptor, &bytes, count, offset)
                guard readCount == count else { throw IOError(errnoCode: errno, reason: "pread") }
                return bytes
            }
        }

        /// Creates a file and unlinks it immediately, so that it disappears even if the process is killed.
        private static func openUnlinkedFile(in folder: String) throws -> CInt {
            // SAFETY: `path` ends in a null byte. `mkstemp` only replaces the Xs, and neither call keeps a pointer.
            var path = Array("\(folder)/wxkeeper-XXXXXX".utf8CString)
            let descriptor = unsafe mkstemp(&path)
            guard descriptor >= 0 else { throw IOError(errnoCode: errno, reason: "mkstemp") }
            unsafe unlink(path)
            return descriptor
        }

        private static func diskHasRoom(for byteCount: Int, in descriptor: CInt) -> Bool {
            var disk = statvfs()
            // SAFETY: `fstatvfs` fills the struct, and keeps no pointer to it.
            guard unsafe fstatvfs(descriptor, &disk) == 0 else { return false }

            // A file system can report arbitrary values, and an integer multiplication would trap on overflow.
            let freeBytes = Double(disk.f_bavail) * Double(disk.f_frsize)
            return freeBytes >= Double(Spool.minFreeBytes + byteCount)
        }
    }
}
