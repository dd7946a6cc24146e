import Glibc

/// Helpers for directory paths.
package enum DirectoryPath {
    /// The path up to its last slash: empty for `/file`, and `.` for a bare name.
    static func parent(of path: String) -> String {
        guard let lastSlash = path.lastIndex(of: "/") else { return "." }
        return String(path[..<lastSlash])
    }

    /// Whether this user can write to the directory, or could create it if it does not exist.
    package static func isWritable(_ path: String) -> Bool {
        // The slash makes the call fail for a file, and turns the empty path into the root.
        // SAFETY: Swift passes the path as a C string that lives for the call.
        if unsafe access(path + "/", W_OK | X_OK) == 0 { return true }

        let isMissing = errno == ENOENT
        guard isMissing, path != "." else { return false }
        return isWritable(parent(of: path))
    }
}
