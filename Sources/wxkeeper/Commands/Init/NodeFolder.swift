internal import Foundation
internal import KeeperConfiguration

/// The files from which a node starts.
struct NodeFolder {
    static let configuration = "wxkeeper.yaml"
    /// What stands beside the configuration for who made it, and no other node needs.
    private static let left: Set = ["shop.key", "admin.key", "\(configuration).example"]
    /// More files, or longer ones, are no folder of ours.
    private static let (mostFiles, longestFile) = (1000, 1 << 24)

    /// By their names.
    var files: [String: String]

    /// The files of a first node, with secrets that nobody has seen yet.
    init(_ answers: InitAnswers) {
        let shop = GeneratedKey(clientID: "shop", key: GeneratedKey.draw())
        let admin = GeneratedKey(
            clientID: "admin", key: GeneratedKey.draw(), scopes: "read, refresh, observe, operate")
        files = [
            "cluster-secret": GeneratedKey.draw(),
            "appsecret": answers.appSecret.reveal(), "shop.key": shop.key, "admin.key": admin.key,
        ].mapValues { $0 + "\n" }
        files[Self.configuration] = """
            # Written by `wxkeeper init`. The keys of the clients stand beside it, in shop.key and admin.key, for now: give
            # each to who needs it, and keep none here.
            cluster:
              name: prod
              redis: "\(answers.redis)"
              secret: { file: cluster-secret }    # the same on every node; it also seals the tokens in Redis

            \(answers.node.section)

            apps:
              - appid: \(answers.appid)
                secret: { file: appsecret }

            clients:
            \(shop.entry)
            \(admin.entry)

            """
    }

    /// The files of a further node, from a copy of the folder of another one: all is the same but its place.
    init(joining folder: URL, as node: NodePlace) throws(CommandFailure) {
        files = [:]
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        guard names.contains(Self.configuration), names.count <= Self.mostFiles else {
            throw CommandFailure(
                status: .usage,
                message: "--join \(folder.relativePath): allowed is a copy of the folder that the first node has from "
                    + "`wxkeeper init`; there is no \(Self.configuration) in it")
        }
        for name in names where !Self.left.contains(name) {
            do {
                files[name] = try ConfigurationFile.text(at: folder.appending(path: name), limit: Self.longestFile)
            } catch {
                throw CommandFailure(status: .usage, message: "--join: \(name) is \(error.reason)")
            }
        }
        let lines = (files[Self.configuration] ?? "").split(separator: "\n", omittingEmptySubsequences: false)
        guard lines.contains(where: { $0.hasPrefix("cluster:") }) else {
            throw CommandFailure(
                status: .usage, message: "--join: that node runs alone; add a cluster: section to it first")
        }
        guard let begin = lines.firstIndex(of: "node:") else {
            throw CommandFailure(
                status: .usage, message: "--join: \(Self.configuration) has no section node: that could be replaced")
        }
        // Empty lines and comments end no section.
        let end = lines[(begin + 1)...].firstIndex { $0.contains(/^[^ #]/) } ?? lines.endIndex
        let section = node.section(like: Array(lines[(begin + 1)..<end]))
        files[Self.configuration] = (lines[..<begin] + [section[...]] + lines[end...]).joined(separator: "\n")
    }

    /// Refuses a folder that a node has already, or that is none, before anybody is asked anything.
    static func checkIsFree(_ folder: URL) throws(CommandFailure) {
        let type = (try? FileManager.default.attributesOfItem(atPath: folder.resolvingSymlinksInPath().path))?[.type]
        if let type = type as? FileAttributeType, type != .typeDirectory {
            throw CommandFailure(
                status: .usage, message: "\(folder.relativePath) is a file; name another folder: wxkeeper init FOLDER")
        }
        if !isToBeFilledIn(folder.appending(path: configuration)) { try refuse([configuration], takenIn: folder) }
    }

    private static func refuse(_ names: [String], takenIn folder: URL) throws(CommandFailure) {
        for name in names where FileManager.default.fileExists(atPath: folder.appending(path: name).path) {
            throw CommandFailure(
                status: .usage, message: "there is \(folder.relativePath)/\(name) already, and nothing is overwritten")
        }
    }

    /// Writes all files, or none.
    ///
    /// Nothing is overwritten, and nobody but the owner can read them.
    /// - Returns: what a node reads there.
    func write(into folder: URL) throws(CommandFailure) -> ConfigurationReader.Outcome {
        let manager = FileManager.default
        let service = Self.service(of: folder)
        let template = Self.setAside(folder.appending(path: Self.configuration))
        let isNew = !manager.fileExists(atPath: folder.path)
        var written: [URL] = []
        do {
            try Self.refuse(files.keys.sorted(), takenIn: folder)
            if isNew {
                try manager.createDirectory(
                    at: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
            }
            for (name, text) in files {
                let file = folder.appending(path: name)
                try Data(text.utf8).write(to: file, options: .withoutOverwriting)
                written.append(file)
                // The keys of clients stay with who has made them.
                if let service, !Self.left.contains(name) {
                    try manager.setAttributes([.ownerAccountName: service], ofItemAtPath: file.path)
                }
            }
            return try check(in: folder)
        } catch {
            for file in written + (isNew ? [folder] : []) { try? manager.removeItem(at: file) }
            if let template { try? manager.moveItem(at: template, to: folder.appending(path: Self.configuration)) }
            if let failure = error as? CommandFailure { throw failure }
            throw CommandFailure(
                status: .failed, message: "nothing is written: \(folder.relativePath) \(Self.reason(of: error))")
        }
    }

    /// Whose the files are to be, if root writes them into the folder of a service: of the user with the name of its
    /// group, as the package makes it.
    static func service(of folder: URL) -> String? {
        let attributes = try? FileManager.default.attributesOfItem(atPath: folder.path)
        let group = attributes?[.groupOwnerAccountName] as? String
        return getuid() == 0 && group != "root" ? group : nil
    }

    /// Makes room for what is written where the package has put a file to be filled in, and nobody has begun to.
    ///
    /// Returns where that file is then.
    private static func setAside(_ file: URL) -> URL? {
        guard isToBeFilledIn(file) else { return nil }
        let aside = file.appendingPathExtension("example")
        return (try? FileManager.default.moveItem(at: file, to: aside)).map { aside }
    }

    private static func isToBeFilledIn(_ file: URL) -> Bool {
        (try? ConfigurationFile.text(at: file, limit: longestFile))?.contains(/(?m)^  redis: *(#.*)?$/) ?? false
    }

    /// What is written must be what a node starts with.
    private func check(in folder: URL) throws(CommandFailure) -> ConfigurationReader.Outcome {
        do {
            return try ConfigurationFile.load(folder.appending(path: Self.configuration).path)
        } catch {
            throw CommandFailure(status: .configuration, message: "nothing is written, for it would not do:\n\(error)")
        }
    }

    private static func reason(of error: any Error) -> String {
        switch (error as? CocoaError)?.code {
        case .fileWriteNoPermission?: "may not be written by this user"
        case .fileWriteOutOfSpace?: "lies on a full disk"
        default: "cannot be written, or there is no such owner"
        }
    }
}
