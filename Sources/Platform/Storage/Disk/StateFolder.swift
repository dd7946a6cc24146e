package import KeeperCore

/// The folder `node.state`, whose files have fixed names, so that only one process may use it at a time.
package enum StateFolder {
    private static let lockName = "state.lock"

    /// Creates the folder of a cluster's node, and locks it until the process exits.
    ///
    /// Such a node serves tokens without its folder, so it is no error if the folder is not writable. Whatever needs to
    /// write there reports that. A single node's folder is locked by its `FileStore`.
    ///
    /// - Throws: `rejected` if another process holds the lock.
    package static func lockUntilExit(_ path: String) throws(StoreError) {
        do {
            try lock(path).keepOpenUntilExit()
        } catch {
            if case .file(.locked, _)? = error.refusal { throw error }
        }
    }

    /// Creates the folder, and locks it for as long as the returned file is open.
    package static func lock(_ path: String) throws(StoreError) -> OpenFile {
        OpenFile.createFolder(path)
        return try OpenFile.lock(lockName, in: path)
    }
}
