import FoundationEssentials
import GRDB
import Glibc
package import KeeperCore
import SystemPackage

/// The `node.state` directory.
///
/// Its files have fixed names, so only one process may use it at a time.
package enum StateDirectory {
    private static let lockName = "state.lock"

    /// Creates a cluster node's directory and locks it until the process exits.
    ///
    /// A cluster node can serve tokens without its directory, so a directory that is not writable is not an error here.
    /// The features that write to it report that themselves. A single node's directory is locked by its `FileStore`.
    ///
    /// - Throws: `rejected` if another process holds the lock.
    package static func lockUntilExit(_ path: String) throws(StoreError) {
        do {
            try lock(path).keepOpenUntilExit()
        } catch {
            if case .file(.locked, _, _)? = error.rejection { throw error }
        }
    }

    /// Creates the directory, and locks it for as long as the returned file is open.
    package static func lock(_ path: String) throws(StoreError) -> OpenFile {
        try OpenFile.createDirectory(path)
        return try OpenFile.lock(lockName, in: path)
    }

    /// Throws unless the file system supports what a node's databases need: locks, shared memory and syncing.
    ///
    /// It tries them in a temporary directory inside `existing`, so it is safe while the node is running. It does
    /// nothing if another user could swap a file or a directory for a link, and so make us write somewhere else.
    ///
    /// - Parameter existing: `path`, or its nearest ancestor if it has not been created yet.
    package static func checkDatabases(in path: String, existing: String) async throws(StoreError) {
        guard isProtected(FilePath(existing)) else { return }

        let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
        for name in names where name.hasSuffix(".sqlite") {
            try await OpenFile.checkUnlocked("\(path)/\(name)")
        }

        let trial = "\(existing)/.wxkeeper-check-\(UInt32.random(in: 0 ... .max))"
        defer { try? FileManager.default.removeItem(atPath: trial) }
        try lock(trial).unlock()
        let database = NodeDatabase(name: "trial.sqlite", in: trial, migrations: [])
        try await database.write(.durableAddition) { try $0.execute(sql: "CREATE TABLE trial (value)") }
        await database.close()
    }

    /// Throws if the lock file is a symbolic link, or exists and this user cannot open it.
    ///
    /// It does not take the lock, because that could make a starting node fail.
    package static func checkLockFile(in directory: String) throws(StoreError) {
        let path = "\(directory)/\(lockName)"
        let status = try? FilePath(path).stat(followTargetSymlink: false)
        guard status?.type != .symbolicLink else { throw .file(path, code: ELOOP) }

        let files = FileManager.default
        guard files.fileExists(atPath: path) else { return }
        guard files.isReadableFile(atPath: path), files.isWritableFile(atPath: path) else { throw .file(path) }
    }

    /// Whether the directory and all its ancestors belong to this user or to root.
    ///
    /// Root also distrusts links, and directories in which others may rename entries. Other users cannot be that
    /// strict, because Kubernetes gives a node its volume through a group.
    private static func isProtected(_ directory: FilePath) -> Bool {
        if directory.isEmpty { return true }
        let isRoot = geteuid() == 0
        guard let status = try? directory.stat(followTargetSymlink: !isRoot), status.type == .directory else {
            return false
        }
        guard [0, geteuid()].contains(status.userID.rawValue) else { return false }

        let isShared = !status.permissions.isDisjoint(with: [.groupWrite, .otherWrite])
        let isSticky = status.permissions.contains(.saveText)
        if isRoot, isShared, !isSticky { return false }
        return directory.components.isEmpty || isProtected(directory.removingLastComponent())
    }
}
