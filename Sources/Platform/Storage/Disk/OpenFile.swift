package import FoundationEssentials
import Glibc
package import KeeperCore

/// A file descriptor, for what `FileManager` cannot do: locks, and writes that survive a power cut.
///
/// All its calls block. A file that it creates is readable by this user only.
package struct OpenFile: ~Copyable {
    private let descriptor: Int32

    private init(_ path: String, flags: Int32) throws(StoreError) {
        // SAFETY: C reads the path only during the call.
        let descriptor = unsafe open(path, flags | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw .file(path) }
        self.descriptor = descriptor
    }

    deinit {
        close(descriptor)
    }

    /// Creates a folder that only this user can enter; if that fails, opening a file in it says why.
    package static func createFolder(_ path: String) {
        try? FileManager.default.createDirectory(
            atPath: path,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
    }

    /// Opens or creates a file and locks it, without waiting for another holder.
    static func lock(_ name: String, in folder: String) throws(StoreError) -> OpenFile {
        let file = try OpenFile("\(folder)/\(name)", flags: O_RDWR | O_CREAT)
        guard flock(file.descriptor, LOCK_EX | LOCK_NB) == 0 else {
            let isHeldElsewhere = errno == EWOULDBLOCK
            throw isHeldElsewhere ? .rejected(.file(.locked, path: folder)) : .file(folder)
        }
        return file
    }

    /// Leaves it to the kernel to close the file, and so to release its lock.
    consuming func keepOpenUntilExit() {
        discard self
    }

    package func unlock() {
        _ = flock(descriptor, LOCK_UN)
    }

    /// Replaces a file by way of a draft, so that a crash leaves either all of the old bytes or all of the new ones.
    package static func replace(_ name: String, in folder: String, with bytes: Data) throws(StoreError) {
        let path = "\(folder)/\(name)"
        let draftPath = path + ".new"

        // A crash may have left a draft behind, and a failure here must not.
        // SAFETY: C reads the paths only during these calls.
        unsafe unlink(draftPath)
        defer { unsafe unlink(draftPath) }

        let draft = try OpenFile(draftPath, flags: O_WRONLY | O_CREAT | O_EXCL)
        guard draft.writeAll(bytes), draft.sync() else { throw .file(path) }

        // SAFETY: C reads the paths only during the call.
        guard unsafe rename(draftPath, path) == 0 else { throw .file(path) }

        // The rename survives a power cut only once the folder is synced. Some file systems cannot do that.
        _ = try? OpenFile(folder, flags: O_RDONLY).sync()
    }

    /// Returns false on failure, with the reason in `errno`.
    private func writeAll(_ bytes: Data) -> Bool {
        var rest = bytes
        while !rest.isEmpty {
            // SAFETY: C reads at most `count` bytes, and only during the call.
            let written = unsafe rest.withUnsafeBytes { unsafe write(descriptor, $0.baseAddress, $0.count) }
            guard written > 0 else { return false }
            rest = rest.dropFirst(written)
        }
        return true
    }

    /// Returns false on failure, with the reason in `errno`.
    private func sync() -> Bool {
        fsync(descriptor) == 0
    }
}

extension StoreError {
    /// The error for the system call on `path` that has just failed, by its `errno`.
    package static func file(_ path: String, code: Int32 = errno) -> StoreError {
        let isDiskFull = code == ENOSPC || code == EDQUOT
        return .rejected(.file(isDiskFull ? .diskFull : .inaccessible, path: path))
    }
}
