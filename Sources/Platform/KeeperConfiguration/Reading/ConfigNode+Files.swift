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
            reject(error)
            return nil
        }

        if isSecret && file.isPublic {
            warn(.publicSecretFile)
        }
        return file
    }

    /// Reads the text of the secret's file that this value names.
    func secretFileText() -> String? {
        guard let file = file(maxBytes: SmallFile.maxSecretBytes, isSecret: true) else { return nil }
        do {
            let text = try file.text()
            hint(at: ForeignSyntax(inValue: text))
            return text
        } catch {
            reject(error)
            return nil
        }
    }

    private func reject(_ failure: SmallFile.Failure) {
        if case .system(let reason) = failure {
            reject(found: .unreadableFile(reason: reason), allowed: .readableFile)
        } else {
            reject(.unreadableFile(reason: failure))
        }
    }
}
