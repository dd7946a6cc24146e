internal import Foundation
internal import KeeperConfiguration
internal import SystemPackage

/// Where a single node keeps its tokens and the secret that seals them (`node.state`).
struct StateFolder {
    let path: String

    /// The file of the `FileStore`.
    var stateFile: String { "\(path)/state" }
    private var secretFile: String { "\(path)/secret" }

    /// The node's secret; the first start creates it and the folder, for this user only.
    func secret() throws(CommandFailure) -> Secret {
        let reason: String
        do {
            if !FileManager.default.fileExists(atPath: secretFile) { try createSecret() }
            let text = InvisibleMarks.trimmed(
                try ConfigurationFile.text(at: URL(filePath: secretFile), limit: ConfigurationLimit.secretFileBytes))
            guard let complaint = SecretReader.complaint(about: text) else { return Secret(text) }
            reason = complaint
        } catch {
            reason = (error as? SecretFileFailure)?.reason ?? (error as? Errno)?.description ?? "it cannot be created"
        }
        throw CommandFailure(
            status: .failed, message: "cannot use \(secretFile): \(reason); repair or delete it, or change node.state")
    }

    private func createSecret() throws {
        let manager = FileManager.default
        try manager.createDirectory(
            atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        let draft = "\(secretFile).\(UUID())"
        let file = try FileDescriptor.open(
            FilePath(draft), .writeOnly, options: [.create, .exclusiveCreate], permissions: .ownerReadWrite)
        defer { try? manager.removeItem(atPath: draft) }
        try file.closeAfter {
            try file.writeAll("\(GeneratedKey.draw())\n".utf8)
            guard fsync(file.rawValue) == 0 else { throw Errno.ioError }
        }
        // A link appears complete or not at all, and never replaces the secret of a node that started just before.
        try manager.linkItem(atPath: draft, toPath: secretFile)
    }
}
