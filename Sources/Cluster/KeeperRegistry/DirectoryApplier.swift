package import KeeperConfiguration
package import KeeperCore

/// The running node, which serves each directory that its `Registrar` makes.
///
/// `LoopInbox` implements it.
package protocol DirectoryApplier: Sendable {
    /// Returns once the directory has taken effect.
    func apply(_ update: DirectoryUpdate) async
}

/// A new directory, and what has changed in it.
package struct DirectoryUpdate: Sendable {
    package let directory: Directory
    /// See `Registry.file`.
    package let file: Directory
    /// The apps that were added, edited or removed, or nil after a reload, which may have changed any app.
    package let changedApps: Set<AppID>?
}
