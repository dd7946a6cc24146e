package import Foundation

/// Reads a configuration from this machine: its files, its variables, its name.
package enum ConfigurationFile {
    /// Reads the file at `path` with the variables laid over it; with no path, the variables alone.
    package static func load(
        _ path: String?,
        environment: [String: String] = ProcessInfo.processInfo.environment
    ) throws(ConfigurationProblems) -> ConfigurationReader.Outcome {
        try ConfigurationReader.read(try path.map(file), in: surroundings(of: path, environment)).get()
    }

    /// Reads only which node of which cluster this is; nil for a single node.
    ///
    /// Mistakes elsewhere do not count: systemd may hide `cluster.secret` from `ExecStopPost`, for one.
    package static func loadMembership(_ path: String?) throws(ConfigurationProblems) -> Configuration.Membership? {
        let surroundings = surroundings(of: path, ProcessInfo.processInfo.environment)
        return try ConfigurationReader.membership(try path.map(file), in: surroundings)
    }

    private static func surroundings(
        of path: String?, _ environment: [String: String]
    ) -> ConfigurationReader.Surroundings {
        let folder = path.map { URL(fileURLWithPath: $0).deletingLastPathComponent() }
        return ConfigurationReader.Surroundings(
            environment: { environment[$0] },
            readSecretFile: { name throws(SecretFileFailure) in
                let url = URL(fileURLWithPath: name, relativeTo: folder)
                return try text(at: url, limit: ConfigurationLimit.secretFileBytes)
            },
            readCertificateFile: { name throws(SecretFileFailure) in
                let url = URL(fileURLWithPath: name, relativeTo: folder)
                return TLSReader.File(
                    path: url.path, text: try text(at: url, limit: ConfigurationLimit.certificateFileBytes),
                    isOpenToAll: isOpenToAll(url))
            },
            findPlace: { name throws(SecretFileFailure) in
                try place(of: URL(fileURLWithPath: name, relativeTo: folder))
            },
            findFolder: { name throws(SecretFileFailure) in
                try writableFolder(at: URL(fileURLWithPath: name, relativeTo: folder).absoluteURL)
            },
            isOpenToAll: { isOpenToAll(URL(fileURLWithPath: $0, relativeTo: folder)) },
            hostName: { ProcessInfo.processInfo.hostName },
            variableNames: Array(environment.keys)
        )
    }

    /// The configuration itself.
    private static func file(at path: String) throws(ConfigurationProblems) -> ConfigurationReader.File {
        do {
            let url = URL(fileURLWithPath: path)
            let text = try text(at: url, limit: ConfigurationLimit.fileBytes)
            return ConfigurationReader.File(name: path, text: text, isOpenToAll: isOpenToAll(url))
        } catch {
            let problem = ConfigurationProblem(
                keyPath: "",
                place: .file(path, line: nil),
                found: error.reason,
                allowed: "a YAML file that this user can read"
            )
            throw ConfigurationProblems(problems: [problem])
        }
    }

    /// The text of a file of at most `limit` bytes.
    ///
    /// Reads no more than that, so a device or a pipe cannot fill memory.
    package static func text(at url: URL, limit: Int) throws(SecretFileFailure) -> String {
        var bytes = Data()
        do {
            let handle = try FileHandle(forReadingFrom: url)
            defer { try? handle.close() }
            while bytes.count <= limit, let more = try handle.read(upToCount: limit + 1 - bytes.count), !more.isEmpty {
                bytes += more
            }
        } catch {
            throw SecretFileFailure(reason: reason(of: error))
        }
        guard bytes.count <= limit else { throw SecretFileFailure(reason: "more than \(limit) bytes") }
        return try InvisibleMarks.text(of: bytes)
    }

    /// The path of a file to be written: in a folder that is there, and in the place of nothing but a file.
    private static func place(of url: URL) throws(SecretFileFailure) -> String {
        let manager = FileManager.default
        guard manager.isWritableFile(atPath: url.deletingLastPathComponent().path) else {
            throw SecretFileFailure(reason: "no such folder, or no permission to write there")
        }
        // Of a link these are its own.
        let type = (try? manager.attributesOfItem(atPath: url.path))?[.type] as? FileAttributeType
        guard type == nil || type == .typeRegular else {
            throw SecretFileFailure(reason: "a link, a folder or something else that is no plain file")
        }
        return url.path
    }

    /// The path of a folder that this user can write or create; creates nothing.
    private static func writableFolder(at url: URL) throws(SecretFileFailure) -> String {
        let manager = FileManager.default
        var existing = url.standardized
        while existing.pathComponents.count > 1, !manager.fileExists(atPath: existing.path) {
            existing.deleteLastPathComponent()
        }
        let attributes = try? manager.attributesOfItem(atPath: existing.resolvingSymlinksInPath().path)
        guard attributes?[.type] as? FileAttributeType == .typeDirectory else {
            throw SecretFileFailure(reason: "not a folder")
        }
        guard manager.isWritableFile(atPath: existing.path) else {
            throw SecretFileFailure(reason: "no permission to write there")
        }
        return url.path
    }

    /// By the last of its permissions, which are those of the file itself where `url` is a link.
    private static func isOpenToAll(_ url: URL) -> Bool {
        let attributes = try? FileManager.default.attributesOfItem(atPath: url.resolvingSymlinksInPath().path)
        return (attributes?[.posixPermissions] as? Int).map { $0 & 0o004 != 0 } ?? false
    }

    private static func reason(of error: any Error) -> String {
        switch (error as? CocoaError)?.code {
        case .fileReadNoSuchFile?, .fileNoSuchFile?: "no such file"
        case .fileReadNoPermission?: "no permission to read it"
        default: "a file that cannot be read"
        }
    }
}
