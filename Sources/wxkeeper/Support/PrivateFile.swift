import Basics
import FoundationEssentials
import Glibc
import Storage

/// Files that only their owner can read.
enum PrivateFile {
    /// Writes `text` and a trailing newline to a new file, creating its directory if needed.
    ///
    /// The write is atomic and never overwrites a file. We write a temporary file and then hard-link it into place,
    /// which fails if the path already exists.
    static func create(at path: String, text: String) throws(CommandError) {
        do {
            try FileManager.default.createDirectory(
                at: URL(filePath: path).deletingLastPathComponent(),
                withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o700]
            )
        } catch {
            throw .cannotWrite(path, code: error.errnoValue)
        }

        // SAFETY: The system calls here only read the paths and do not retain them.
        let temporaryPath = "\(path).\(Crypto.randomBytes(4).hex)"
        let descriptor = unsafe open(temporaryPath, O_WRONLY | O_CREAT | O_EXCL, 0o600)
        guard descriptor >= 0 else { throw .cannotWrite(path) }
        defer {
            close(descriptor)
            unsafe unlink(temporaryPath)
        }

        guard Terminal.write(text + "\n", to: descriptor) else { throw .cannotWrite(path) }
        guard fsync(descriptor) == 0 else { throw .cannotWrite(path) }

        if unsafe link(temporaryPath, path) == 0 { return }
        guard errno != EEXIST else { throw .cannotWrite(path) }

        // Some shared volumes don't support hard links, so fall back to renaming.
        guard unsafe rename(temporaryPath, path) == 0 else { throw .cannotWrite(path) }
    }
}
