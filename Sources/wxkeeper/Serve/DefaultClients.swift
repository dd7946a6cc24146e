import Basics
import HTTPServer
import KeeperConfiguration
import KeeperCore
import Localization
import Logging

/// Adds clients for the `DefaultKey`s to a node that was started without any, and does nothing otherwise.
struct DefaultClients {
    private var programs: Client?
    private var admin: Client?
    private let hasFile: Bool
    private var greeting: String?

    /// Decides once, at the start, which of the keys the node uses, and creates those that are missing.
    init(for configuration: Configuration, hasFile: Bool) throws(CommandError) {
        self.hasFile = hasFile
        let programsKey = DefaultKey(.programs, stateFolder: configuration.node.state)
        let adminKey = DefaultKey(.admin, stateFolder: configuration.node.state)
        // Each node of a cluster would generate different keys. A single node that joins one keeps its existing keys.
        let mayCreate = configuration.cluster == nil

        if needsDefaultAdmin(configuration), mayCreate || adminKey.exists {
            admin = Client(adminKey: try adminKey.loadOrCreate())
        }
        if needsDefaultClient(configuration), mayCreate || programsKey.exists {
            programs = Client(defaultKey: try programsKey.loadOrCreate())
            let consoleKey = admin == nil ? programsKey : adminKey
            greeting = Self.greeting(for: configuration, key: programsKey, consoleKey: consoleKey)
        }
    }

    /// Adds the default clients unless the configuration has its own.
    func added(to loaded: Configuration) -> Configuration {
        var configuration = loaded
        if let programs, needsDefaultClient(loaded) {
            configuration.clients.append(programs)
        }
        if let admin, needsDefaultAdmin(loaded) {
            configuration.clients.append(admin)
        }
        return configuration
    }

    // A file lists all of its clients or none. Without one, each of the two keys has a variable of its own.

    private func needsDefaultClient(_ configuration: Configuration) -> Bool {
        hasFile ? configuration.clients.isEmpty : configuration.clients.allSatisfy { $0.can(.admin) }
    }

    private func needsDefaultAdmin(_ configuration: Configuration) -> Bool {
        hasFile ? configuration.clients.isEmpty : !configuration.clients.contains { $0.can(.admin) }
    }

    /// Warns if a key on disk no longer works, and may block while it reads the disk.
    static func warnIfKeyIsUnused(in configuration: Configuration, logger: Logger) {
        let key = DefaultKey(.programs, stateFolder: configuration.node.state)
        if isUnused(key, by: configuration.clients) {
            logger.log(.defaultKeyUnused(path: key.path))
        }
    }

    /// Tells the user how to get a first token.
    func printGreeting() {
        guard let greeting else { return }

        // Writing blocks if nothing is reading standard output.
        _ = startThread { try? Terminal.print(greeting) }
    }

    private static func isUnused(_ key: DefaultKey, by clients: [Client]) -> Bool {
        guard let hash = try? key.load()?.sha256 else { return false }
        return !clients.flatMap(\.keys).contains { $0.digest.hex == hash }
    }

    /// Names the key's file rather than the key, because standard output often ends up in a log.
    private static func greeting(for configuration: Configuration, key: DefaultKey, consoleKey: DefaultKey) -> String {
        let url = configuration.node.localURL.text
        var target = "/token"
        if let app = configuration.apps.first {
            target += "?appid=\(app.id.rawValue.percentEncoded())"
        }
        let command = #"curl -H "Authorization: Bearer $(cat \#(key.path.shellQuoted))" '\#(url)\#(target)'"#
        return CommandPhrase.greeting(tokenCommand: command, url: url, consoleKeyPath: consoleKey.path).translated
    }
}
