import CLinux
import Glibc

/// A user of this machine, so that root can find out what a node that runs as this user may open.
package struct SystemUser: Sendable {
    private static let maxGroups = 1024

    /// The numeric user id.
    package let id: UInt32
    private let group: UInt32
    private let supplementaryGroups: [UInt32]

    /// The user with this id, in the groups that the system's database gives it.
    package init(id: UInt32) {
        self.id = id

        // SAFETY: The entry is valid until the next look-up of a user, and is not kept beyond this initializer.
        guard let entry = unsafe getpwuid(id) else {
            group = id
            supplementaryGroups = []
            return
        }
        group = unsafe entry.pointee.pw_gid

        var groups = [UInt32](repeating: 0, count: Self.maxGroups)
        var count = Int32(groups.count)
        // SAFETY: getgrouplist(3) writes at most `count` groups.
        unsafe getgrouplist(entry.pointee.pw_name, group, &groups, &count)
        supplementaryGroups = Array(groups.prefix(Int(count)))
    }

    /// Nil if there is no user of this name.
    package init?(named name: String) {
        // SAFETY: The id is copied out of the entry before the next look-up.
        guard let entry = unsafe getpwnam(name) else { return nil }
        self.init(id: unsafe entry.pointee.pw_uid)
    }

    /// The user of the process at the other end of a Unix socket, in the groups that this process has.
    package init(peerOf socket: Int32) {
        let peer = clinux_peer_of(socket)
        id = peer.user
        group = peer.group

        var groups = [UInt32](repeating: 0, count: Self.maxGroups)
        // SAFETY: The function writes no more groups than it is told will fit.
        let count = unsafe clinux_peer_groups(socket, &groups, Int32(groups.count))
        supplementaryGroups = Array(groups.prefix(Int(count)))
    }

    /// The login name, or the number if there is none.
    package var name: String {
        // SAFETY: The name is copied out of the entry before the next look-up.
        guard let entry = unsafe getpwuid(id) else { return "\(id)" }
        return unsafe String(cString: entry.pointee.pw_name)
    }

    /// Whether the permissions of a file, or of a folder above it, keep this user from reading it.
    ///
    /// Only root can find out; for anybody else the answer is false.
    package func isDenied(reading path: String) -> Bool {
        isDenied {
            // SAFETY: Swift passes the path as a C string that lives for the call.
            let isReadable = unsafe access(path, R_OK) == 0
            return !isReadable && errno == EACCES
        }
    }

    /// Like `isDenied(reading:)`, for writing in a folder or creating it.
    func isDenied(writingIn folder: String) -> Bool {
        isDenied { !Folder.isWritable(folder) }
    }

    /// Runs a test that calls access(2) as this user; false if this process cannot take on the user's ids.
    ///
    /// Asking the kernel covers ACLs and symbolic links, which a look at the mode bits would miss. access(2) judges by
    /// the real ids, so only those change, and only in this thread. The effective user stays root, which is what
    /// allows changing them back.
    private func isDenied(by test: () -> Bool) -> Bool {
        guard geteuid() == 0 else { return false }

        let ownID = getuid()
        let ownGroup = getgid()
        let ownGroups = Self.supplementaryGroupsOfThisProcess()
        defer { _ = Self.setRealIDs(user: ownID, group: ownGroup, supplementaryGroups: ownGroups) }

        guard Self.setRealIDs(user: id, group: group, supplementaryGroups: supplementaryGroups) else { return false }
        return test()
    }

    private static func supplementaryGroupsOfThisProcess() -> [UInt32] {
        var groups = [UInt32](repeating: 0, count: maxGroups)
        // SAFETY: getgroups(2) writes no more groups than it is told will fit.
        let count = unsafe getgroups(Int32(groups.count), &groups)
        return Array(groups.prefix(max(Int(count), 0)))
    }

    private static func setRealIDs(user: UInt32, group: UInt32, supplementaryGroups groups: [UInt32]) -> Bool {
        // SAFETY: The function reads exactly `groups.count` groups.
        unsafe clinux_set_real_ids(user, group, groups, Int32(groups.count))
    }
}
