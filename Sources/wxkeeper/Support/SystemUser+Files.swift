import CDispatch
import FoundationEssentials
import Glibc
import KeeperConfiguration

extension SystemUser {
    /// The name of the user and of the group that the Debian package creates.
    static let serviceName = "wxkeeper"

    /// The service's user, if this is a folder like the one that the Debian package makes.
    init?(ofPackageFolder folder: String) {
        let attributes = try? FileManager.default.attributesOfItem(atPath: folder)
        let group = attributes?[.groupOwnerAccountName] as? String
        guard group == Self.serviceName else { return nil }
        self.init(named: Self.serviceName)
    }

    /// The owner of a file, or of the file that a link leads to.
    init?(owning file: String) {
        var status = stat()
        // SAFETY: `stat` fills the struct, and keeps no pointer.
        guard unsafe stat(file, &status) == 0 else { return nil }
        self.init(id: status.st_uid)
    }
}
