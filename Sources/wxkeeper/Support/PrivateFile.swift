import Basics
import FoundationEssentials
import Glibc

/// Files that only their owner can read.
enum PrivateFile {
    /// Creates a file and its folder, and ends the text with a line break.
    ///
    /// The write is atomic and never replaces another file. The text goes to a temporary file, which is then linked,
    /// and linking fails if the path exists.
    static func create(at path: String, text: String) throws(CommandError) {
        // If this fails, `open` says why.
        try? FileManager.default.createDirectory(
            at: URL(filePath: path).deletingLastPathComponent(),
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )

        // SAFETY: The system calls here only read the paths, and keep no pointer to them.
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

        // Some shared volumes have no hard links.
        guard unsafe rename(temporaryPath, path) == 0 else { throw .cannotWrite(path) }
    }
}
