import FoundationEssentials
import Glibc
import KeeperMessages
import NIOCore
import NIOPosix
import Synchronization

/// The room on disk for the copies of all uploads in flight.
///
/// The disk often holds the node's state too, and a node that cannot write that stops renewing tokens. So the copies have
/// one limit together, and never take the last of the free space.
final class Spool: Sendable {
    /// In bytes; several of WeChat's largest files.
    private static let limit = 100 << 20
    /// Left free for others: enough to rewrite the state of the largest installation.
    private static let reserve = 64 << 20

    /// Not `/tmp`, which is often memory.
    private let folder = ProcessInfo.processInfo.environment["TMPDIR"] ?? "/var/tmp"
    private let usedBytes = Mutex(0)

    /// The copy of one upload, in a file without a name; releasing it gives the room back.
    ///
    /// For one task. The system calls run on NIO's thread pool, since a disk may block.
    final class File: Sendable {
        private let spool: Spool
        private let descriptor: CInt
        private let size = Atomic(0)

        /// Throws if the folder does not take a file.
        init(in spool: Spool) async throws(Message) {
            let made = try? await NIOThreadPool.singleton.runIfActive { spool.makeFile() }
            guard let made else { throw spool.diskFailure }
            self.spool = spool
            descriptor = made
        }

        deinit {
            let bytes = size.load(ordering: .relaxed)
            NIOThreadPool.singleton.submit { [spool, descriptor] _ in
                close(descriptor)
                spool.usedBytes.withLock { $0 -= bytes }
            }
        }

        /// Throws if the spool or the disk has no room; the copy is useless afterwards.
        func append(_ bytes: [UInt8]) async throws(Message) {
            try spool.book(bytes.count)
            size.add(bytes.count, ordering: .relaxed)
            let isWritten = try? await NIOThreadPool.singleton.runIfActive { [descriptor] in
                guard Spool.hasRoom(for: bytes.count, beside: descriptor) else { return false }
                return unsafe write(descriptor, bytes, bytes.count) == bytes.count
            }
            guard isWritten == true else { throw spool.diskFailure }
        }

        /// Exactly `count` of the bytes that were appended; throws if the disk fails.
        func read(_ count: Int, at offset: Int) async throws -> [UInt8] {
            try await NIOThreadPool.singleton.runIfActive { [descriptor] in
                var bytes = [UInt8](repeating: 0, count: count)
                guard unsafe pread(descriptor, &bytes, count, offset) == count else {
                    throw IOError(errnoCode: errno, reason: "pread")
                }
                return bytes
            }
        }
    }

    private var diskFailure: Message { .spoolUnusable(folder: folder) }

    private func book(_ count: Int) throws(Message) {
        try usedBytes.withLock { used throws(Message) in
            guard used + count <= Self.limit else {
                throw Message.spoolFull(megabytes: Self.limit >> 20)
            }
            used += count
        }
    }

    private func makeFile() -> CInt? {
        var path = Array("\(folder)/wxkeeper-XXXXXX".utf8CString)
        let descriptor = unsafe mkstemp(&path)
        guard descriptor >= 0 else { return nil }
        unsafe unlink(path)
        return descriptor
    }

    private static func hasRoom(for count: Int, beside descriptor: CInt) -> Bool {
        var disk = statvfs()
        guard unsafe fstatvfs(descriptor, &disk) == 0 else { return false }
        let freeBytes = Double(disk.f_bavail) * Double(disk.f_frsize)
        return freeBytes >= Double(reserve + count)
    }
}
