import FoundationEssentials
import KeeperConfiguration
import KeeperCore

/// Makes the files of a further node, which are another node's with a new name and address.
struct JoiningNodeSetup {
    private static let maxFileBytes = 1 << 24

    let source: NodeFolder
    let interview: Interview

    /// Asks the questions, and returns the text of each file by its relative path.
    func makeFiles() throws -> [String: String] {
        let membership = try Configuration.membership(
            file: source.configurationFile,
            environment: ProcessEnvironment.variables
        )
        guard let membership else { throw CommandError(.usage, InitPhrase.joinSingleNode) }

        var files = try readSharedFiles()
        let yaml = files[NodeFolder.configurationName, default: ""]
        files[NodeFolder.configurationName] = try replacingIdentity(of: membership.node, in: yaml)
        return files
    }

    private func readSharedFiles() throws -> [String: String] {
        var files: [String: String] = [:]
        for name in try FileManager.default.subpathsOfDirectory(atPath: source.path) where isShared(name) {
            // This skips folders. If a file that the node needs is unreadable, reading the new configuration says so.
            files[name] = try? SmallFile(path: "\(source.path)/\(name)", limit: Self.maxFileBytes).text
        }
        return files
    }

    private func isShared(_ name: String) -> Bool {
        !NodeFolder.clientKeyNames.contains(name) && !name.hasPrefix("state/") && !name.hasPrefix(".")
    }

    /// Replaces `id`, `listen` and `advertise` in the `node:` section.
    ///
    /// It edits lines of text and not parsed YAML, so that comments and `${NAME}` stay as the operator wrote them.
    private func replacingIdentity(of otherNode: NodeName, in yaml: String) throws -> String {
        let blockHeader = /^node: *(#.*)?$/
        let topLevelKey = /^[^ #]/
        let nestedKey = /^ +[^ #]/
        let idKey = /^ +id:/
        let identityKey = /^ +(id|listen|advertise):/

        var lines = yaml.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(String.init)
        if !lines.contains(where: { $0.hasPrefix("node:") }) {
            lines.append("node:")
        }
        guard let headerIndex = lines.firstIndex(where: { $0.contains(blockHeader) }) else {
            throw CommandError(.usage, InitPhrase.joinInlineSection)
        }

        let section = lines[(headerIndex + 1)...].prefix { !$0.contains(topLevelKey) }
        let firstKeyLine = section.first { $0.contains(nestedKey) }
        let indent = firstKeyLine?.prefix { $0 == " " } ?? "  "

        // Without an id in the file, the other node has its own host's name, which we cannot know here.
        let hasID = section.contains { $0.contains(idKey) }
        let newLines = try interview.askNodeLines(indent: String(indent), takenID: hasID ? otherNode.rawValue : nil)
        let keptLines = section.filter { !$0.contains(identityKey) }

        lines.replaceSubrange(section.indices, with: newLines + keptLines)
        return lines.joined(separator: "\n")
    }
}
