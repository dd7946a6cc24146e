import FoundationEssentials
import Glibc

/// A folder with a node's configuration and secrets, as `wxkeeper init` lays it out.
struct NodeFolder {
    /// The name of the user and of the group that the Debian package creates.
    static let serviceUser = "wxkeeper"
    static let configurationName = "wxkeeper.yaml"
    static let appKeyName = "app.key"
    static let adminKeyName = "admin.key"
    /// A node knows only the hashes of these keys, so it neither needs nor gets the files.
    static let clientKeyNames = [appKeyName, adminKeyName]

    let path: String
    private var createdPaths: [String] = []

    init(path: String) {
        self.path = path
    }

    var configurationFile: String { "\(path)/\(Self.configurationName)" }

    /// Whether we are root, and this is the folder that the Debian package made.
    var isForService: Bool {
        let attributes = try? FileManager.default.attributesOfItem(atPath: path)
        let group = attributes?[.groupOwnerAccountName] as? String
        return getuid() == 0 && group == Self.serviceUser
    }

    /// The value for `node.state`.
    var stateFolder: String { isForService ? "/var/lib/wxkeeper" : "state" }

    /// Returns the relative path of a file that the configuration names, or nil if it is outside this folder.
    func relativePath(of file: String) -> String? {
        let folder = URL(filePath: path, directoryHint: .isDirectory).absoluteURL.standardized
        let components = URL(filePath: file, relativeTo: folder).absoluteURL.standardized.pathComponents
        guard components.starts(with: folder.pathComponents) else { return nil }
        return components.dropFirst(folder.pathComponents.count).joined(separator: "/")
    }

    /// Creates files that only the node's user can read, given their relative paths and contents.
    ///
    /// `hiddenFromService` lists the files that the packaged service must not read.
    mutating func write(_ files: [String: String], hiddenFromService: [String]) throws {
        if !FileManager.default.fileExists(atPath: path) {
            createdPaths.append(path)
        }

        for (name, text) in files {
            let file = "\(path)/\(name)"
            try PrivateFile.create(at: file, text: text)
            createdPaths.append(file)

            if isForService, !hiddenFromService.contains(name) {
                try chownToServiceUser(name)
            }
        }
    }

    func removeCreatedFiles() {
        for written in createdPaths.reversed() {
            // Unlike FileManager, this leaves a folder alone if there is anything else in it.
            // SAFETY: `remove` only reads the path.
            unsafe remove(written)
        }
    }

    /// The service also needs access to the subfolders that contain the file.
    private func chownToServiceUser(_ name: String) throws {
        var current = path
        for component in name.split(separator: "/") {
            current += "/\(component)"
            try FileManager.default.setAttributes([.ownerAccountName: Self.serviceUser], ofItemAtPath: current)
        }
    }
}
