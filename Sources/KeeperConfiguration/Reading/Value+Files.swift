import KeeperMessages

extension Value {
    /// Reads the path of a file, without opening it.
    func filePath() -> String? {
        read(.readableFile) { path in
            reader.namedFiles.insert(path)
            return reader.resolve(path)
        }
    }

    /// Reads the file that this value names; if it `isSecret`, a file that every user can read earns a warning.
    func file(maxBytes: Int, isSecret: Bool) -> SmallFile? {
        guard let path = filePath() else { return nil }

        let file: SmallFile
        do {
            file = try SmallFile(path: path, limit: maxBytes)
        } catch {
            reject(found: .unreadableFile(reason: error.description), allowed: .readableFile)
            return nil
        }

        if isSecret && file.isPublic {
            warn(.publicSecretFile)
        }
        return file
    }
}
