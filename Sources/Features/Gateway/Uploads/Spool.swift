import FoundationEssentials
import Glibc
import Localization
import NIOCore
import NIOPosix
import Synchronization

/// The room on disk for the copies of all uploads in flight.
///
/// The disk often holds the node's state too, and a node that cannot write that stops renewing tokens. So the copies
/// have one limit together, and never take the last of the free space.
final class Spool: Sendable {
    /// This holds several of WeChat's largest files.
    private static let maxBytes = 100 << 20
    /// This is enough to rewrite the state of the largest installation.
    private static let minFreeBytes = 64 << 20

    /// The default is not `/tmp`, because that is often in memory.
    private let folder = ProcessInfo.processInfo.environment["TMPDIR"] ?? "/var/tmp"
    private let usedBytes = Mutex(0)

    private var diskFailure: Message { .spoolUnusable(folder: folder) }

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
    /// The copy of one upload, in a file without a name; releasing it gives the room back.
    ///
    /// Only one task may use it. The system calls run on NIO's thread pool, since a disk may block.
    final class File: Sendable {
        private let spool: Spool
        private let descriptor: CInt
        private let reservedBytes = Atomic(0)

        /// Throws if no file can be created in the spool's folder.
        init(in spool: Spool) async throws(Message) {
            let descriptor = try? await NIOThreadPool.singleton.runIfActive { Self.openNamelessFile(in: spool.folder) }
            guard let descriptor else { throw spool.diskFailure }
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

        /// Throws if the spool or the disk has no room; the copy is useless afterwards.
        func append(_ bytes: [UInt8]) async throws(Message) {
            try spool.reserve(bytes.count)
            reservedBytes.add(bytes.count, ordering: .relaxed)

            let isWritten = try? await NIOThreadPool.singleton.runIfActive { [descriptor] in
                guard Self.diskHasRoom(for: bytes.count, in: descriptor) else { return false }
                // SAFETY: `write` reads no more than the array holds, and keeps no pointer to it.
                let writtenCount = unsafe write(descriptor, bytes, bytes.count)
                return writtenCount == bytes.count
            }
            guard isWritten == true else { throw spool.diskFailure }
        }

        /// Returns exactly `count` of the bytes that were appended, or throws if the disk fails.
        func read(_ count: Int, at offset: Int) async throws -> [UInt8] {
            try await NIOThreadPool.singleton.runIfActive { [descriptor] in
                var bytes = [UInt8](repeating: 0, count: count)
                // SAFETY: `pread` writes no more than the array holds, and keeps no pointer to it.
                let readCount = unsafe pread(descriptor, &bytes, count, offset)
                guard readCount == count else { throw IOError(errnoCode: errno, reason: "pread") }
                return bytes
            }
        }

        /// The name is removed at once, so the file goes with its descriptor even if the process is killed.
        private static func openNamelessFile(in folder: String) -> CInt? {
            // SAFETY: `path` ends in a null byte. `mkstemp` only replaces the Xs, and neither call keeps a pointer.
            var path = Array("\(folder)/wxkeeper-XXXXXX".utf8CString)
            let descriptor = unsafe mkstemp(&path)
            guard descriptor >= 0 else { return nil }
            unsafe unlink(path)
            return descriptor
        }

        private static func diskHasRoom(for byteCount: Int, in descriptor: CInt) -> Bool {
            var disk = statvfs()
            // SAFETY: `fstatvfs` fills the struct, and keeps no pointer to it.
            guard unsafe fstatvfs(descriptor, &disk) == 0 else { return false }

            // A file system may report any figures, and a product of integers would trap if it overflowed.
            let freeBytes = Double(disk.f_bavail) * Double(disk.f_frsize)
            return freeBytes >= Double(Spool.minFreeBytes + byteCount)
        }
    }
}
