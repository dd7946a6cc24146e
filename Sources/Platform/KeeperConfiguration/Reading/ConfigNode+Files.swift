extension ConfigNode {
    /// Reads a file path without opening the file.
    func filePath() -> String? {
        read(.readableFile) { path in
            reader.namedFiles[keyPath] = path
            return reader.resolve(path)
        }
    }

    /// Reads the file that this value names, and warns if it holds a secret but is world-readable.
    func file(maxBytes: Int, isSecret: Bool) -> SmallFile? {
        guard let path = filePath() else { return nil }

        let file: SmallFile
        do {
            file = try SmallFile(path: path, limit: maxBytes)
        } catch {
            reject(found: .unreadableFile(reason: "\(error)"), allowed: .readableFile)
            return nil
        }

        if isSecret && file.isPublic {
            warn(.publicSecretFile)
        }
        return file
    }
}
