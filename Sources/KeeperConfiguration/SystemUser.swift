import CLinux
import Glibc

/// A user of this machine, so that root can find out what a node that runs as this user may open.
package struct SystemUser: Sendable {
    private static let mostGroups = 1024

    /// The numeric user id.
    package let id: UInt32
    private let group: UInt32
    private let furtherGroups: [UInt32]

    /// The user with this id, in the groups that the system's database gives it.
    package init(id: UInt32) {
        self.id = id
        guard let entry = unsafe getpwuid(id) else {
            group = id
            furtherGroups = []
            return
        }
        var groups = [UInt32](repeating: 0, count: Self.mostGroups)
        var count = Int32(groups.count)
        unsafe getgrouplist(entry.pointee.pw_name, entry.pointee.pw_gid, &groups, &count)
        group = unsafe entry.pointee.pw_gid
        furtherGroups = Array(groups.prefix(Int(count)))
    }

    /// Nil if there is no user of this name.
    package init?(named name: String) {
        guard let entry = unsafe getpwnam(name) else { return nil }
        self.init(id: unsafe entry.pointee.pw_uid)
    }

    /// The user of the process at the other end of a Unix socket, in the groups that this process has.
    package init(peerOf socket: Int32) {
        let peer = clinux_peer_of(socket)
        var groups = [UInt32](repeating: 0, count: Self.mostGroups)
        let count = unsafe clinux_peer_groups(socket, &groups, Int32(groups.count))
        id = peer.user
        group = peer.group
        furtherGroups = Array(groups.prefix(Int(count)))
    }

    /// The login name, or the number if there is none.
    package var name: String {
        guard let entry = unsafe getpwuid(id) else { return "\(id)" }
        return unsafe String(cString: entry.pointee.pw_name)
    }

    /// Whether the permissions of a file, or of a folder above it, keep this user from reading it.
    ///
    /// Only root can find out; for anybody else the answer is false.
    package func isDenied(reading path: String) -> Bool {
        judge { unsafe access(path, R_OK) != 0 && errno == EACCES }
    }

    /// Like `isDenied(reading:)`, for writing in a folder or creating it.
    func isDenied(writingIn folder: String) -> Bool {
        judge { !SmallFile.canWrite(inFolder: folder) }
    }

    /// Runs a test that calls access(2) with this user's ids, so that the kernel applies ACLs and follows links.
    private func judge(_ test: () -> Bool) -> Bool {
        guard geteuid() == 0 else { return false }
        var ownGroups = [UInt32](repeating: 0, count: Self.mostGroups)
        let ownCount = unsafe getgroups(Int32(ownGroups.count), &ownGroups)
        let ownID = getuid()
        let ownGroup = getgid()
        defer { _ = unsafe clinux_set_real_ids(ownID, ownGroup, ownGroups, max(ownCount, 0)) }
        guard unsafe clinux_set_real_ids(id, group, furtherGroups, Int32(furtherGroups.count)) else { return false }
        return test()
    }
}
