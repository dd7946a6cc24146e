import Basics
import FoundationEssentials
import KeeperConfiguration

/// Generates the files for a node that joins a cluster.
///
/// This copies an existing node's configuration and the files it references, and changes the node's identity.
struct JoiningNodeSetup {
    private static let maxFileBytes = 1 << 24

    let source: NodeDirectory
    let target: NodeDirectory
    let interview: Interview

    /// Prompts the user and returns the file contents, keyed by relative path.
    func makeFiles() throws -> [String: String] {
        let environment = ProcessEnvironment.variables
        guard try Configuration.identity(file: source.configurationFile, environment: environment) != nil else {
            throw CommandError(.usage, InitPhrase.joinSingleNode)
        }

        var document = try ConfigurationDocument(file: source.configurationFile)
        try replaceIdentity(in: &document)

        var files = [NodeDirectory.configurationName: document.text]
        // The operator must copy any files outside the directory. Missing ones are reported when the new configuration
        // is loaded.
        for name in document.namedFiles(environment: environment).compactMap(target.relativePath) {
            files[name] = try readIfPresent("\(source.path)/\(name)")
        }
        return files
    }

    private func readIfPresent(_ path: String) throws(CommandError) -> String? {
        guard FileManager.default.fileExists(atPath: path) else { return nil }
        do {
            return try SmallFile(path: path, limit: Self.maxFileBytes).text
        } catch {
            throw CommandError(.configuration, CommandPhrase.cannotReadSecret(source: path, reason: "\(error)"))
        }
    }

    private func replaceIdentity(in document: inout ConfigurationDocument) throws {
        let listen = try interview.askAddress()
        document[node: "id"] = try interview.askNodeName(taken: document[node: "id"])
        document[node: "listen"] = listen.description
        document[node: "advertise"] = nil
        document[node: "state"] = target.stateDirectory

        // Only wildcard and loopback addresses can be reused on another machine.
        let oldPublic = document[node: "public"].flatMap { HostPort($0) }
        if let oldPublic, oldPublic.isConcrete, !oldPublic.isLoopback {
            let newPublic = HostPort(host: listen.host, port: oldPublic.port).description
            document[node: "public"] = newPublic
            Terminal.warn(InitPhrase.publicAddressChanged(to: newPublic).translated)
        }
    }
}
