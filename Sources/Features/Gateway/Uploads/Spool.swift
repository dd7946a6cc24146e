import FoundationEssentials
import Glibc
import Localization
import NIOCore
import NIOPosix
import Synchronization
import SystemPackage

/// Manages the disk space for the copies of all uploads in flight.
///
/// The same disk often holds the node's state, and a node that cannot write its state stops renewing tokens. So the
/// copies share one size limit and always leave some space free.
final class Spool: Sendable {
    /// Enough for several of the largest files that WeChat accepts.
    private static let maxBytes = 100 << 20
    /// Enough to rewrite the state of the largest installation.
    private static let minFreeBytes = 64 << 20

    /// The default is not `/tmp`, which is often kept in memory.
    private let folder = ProcessInfo.processInfo.environment["TMPDIR"] ?? "/var/tmp"
    private let usedBytes = Mutex(0)

    /// Runs system calls on NIO's thread pool, because disk I/O can block.
    private func onDisk<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws(Message) -> Value
    {
        do {
            return try await NIOThreadPool.singleton.runIfActive(work)
        } catch {
            throw .spoolUnusable(folder: folder, cause: "\(error)")
        }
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

        /// Creates an empty file in the spool's directory, or throws if that fails.
        init(in spool: Spool) async throws(Message) {
            let descriptor = try await spool.onDisk { try Self.openUnlinkedFile(in: spool.folder) }
            self.spool = spool
            self.descriptor = descriptor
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
        /// - Throws: If the spool or the disk is full. The copy is then unusable.
        func append(_ bytes: [UInt8]) async throws(Message) {
            try spool.reserve(bytes.count)
            reservedBytes.add(bytes.count, ordering: .relaxed)

            try await spool.onDisk { [descriptor] in
                guard Self.diskHasRoom(for: bytes.count, in: descriptor) else { throw Errno.noSpace }
                try FileDescriptor(rawValue: descriptor).writeAll(bytes)
            }
        }

        /// Reads exactly `count` of the appended bytes, or throws on a disk error.
        func read(_ count: Int, at offset: Int) async throws -> [UInt8] {
            try await NIOThreadPool.singleton.runIfActive { [descriptor] in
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
