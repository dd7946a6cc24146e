import Glibc
import SystemPackage

/// Helpers for directory paths.
package enum DirectoryPath {
    /// The path up to its last slash: empty for `/file`, and `.` for a bare name.
    static func parent(of path: String) -> String {
        guard let lastSlash = path.lastIndex(of: "/") else { return "." }
        return String(path[..<lastSlash])
    }

    /// The path if it exists, or else its nearest ancestor that does.
    package static func nearestExisting(to path: String) -> String {
        // SAFETY: Swift passes the path as a C string that lives for the call.
        let isMissing = unsafe access(path + "/", F_OK) != 0 && errno == ENOENT
        return isMissing && path != "." ? nearestExisting(to: parent(of: path)) : path
    }

    /// Whether this user can write to the directory, or could create it if it does not exist.
    package static func isWritable(_ path: String) -> Bool {
        // The slash makes the call fail for a file, and turns the empty path into the root.
        // SAFETY: Swift passes the path as a C string that lives for the call.
        unsafe access(nearestExisting(to: path) + "/", W_OK | X_OK) == 0
    }

    /// Returns the directory if every user can write to it, or else a parent in which every user can replace it.
    static func firstWorldWritable(atOrAbove path: String) -> String? {
        if permissions(of: path).contains(.otherWrite) { return path }

        var directory = path
        while directory.contains("/") {
            directory = parent(of: directory)
            // In a sticky directory such as /tmp, users can rename only their own entries.
            let permissions = permissions(of: directory)
            if permissions.contains(.otherWrite), !permissions.contains(.saveText) { return directory }
        }
        return nil
    }

    /// Empty unless the path is a directory that we can inspect.
    private static func permissions(of path: String) -> FilePermissions {
        (try? FilePath(path + "/.").stat().permissions) ?? []
    }
}
