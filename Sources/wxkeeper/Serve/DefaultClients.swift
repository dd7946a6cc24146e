import Basics
import HTTPServer
import KeeperConfiguration
import KeeperCore
import Localization

/// Provides clients for the `DefaultKey`s when a node starts with no clients configured.
struct DefaultClients {
    private var programs: Client?
    private var admin: Client?
    private let hasFile: Bool

    /// Determines which default keys the node needs, and generates any that are missing.
    ///
    /// A dry run does not save the keys that it generates.
    init(for configuration: Configuration, hasFile: Bool, isDryRun: Bool = false) throws(CommandError) {
        self.hasFile = hasFile
        let programsKey = DefaultKey(.programs, stateDirectory: configuration.node.state)
        let adminKey = DefaultKey(.admin, stateDirectory: configuration.node.state)
        // Don't generate keys in a cluster, because they would differ between nodes. Existing keys are still used.
        let mayCreate = configuration.cluster == nil

        if needsDefaultAdmin(configuration), mayCreate || adminKey.exists {
            admin = Client(adminKey: try adminKey.loadOrCreate(isDryRun: isDryRun))
        }
        if needsDefaultClient(configuration), mayCreate || programsKey.exists {
            programs = Client(defaultKey: try programsKey.loadOrCreate(isDryRun: isDryRun))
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

    // Any client in a configuration file disables both defaults. If there is no file, each default key can be
    // overridden separately with an environment variable.

    private func needsDefaultClient(_ configuration: Configuration) -> Bool {
        hasFile ? configuration.clients.isEmpty : configuration.clients.allSatisfy { $0.can(.admin) }
    }

    private func needsDefaultAdmin(_ configuration: Configuration) -> Bool {
        hasFile ? configuration.clients.isEmpty : !configuration.hasAdmin
    }

    /// Returns a warning for each readable default key in `node.state` that belongs to no client.
    ///
    /// This performs blocking I/O.
    static func unusedKeyWarnings(for configuration: Configuration) -> [Message] {
        DefaultKey.Holder.allCases.compactMap { holder in
            let key = DefaultKey(holder, stateDirectory: configuration.node.state)
            guard isUnused(key, by: configuration.clients) else { return nil }
            return .defaultKeyUnused(holder, path: key.path)
        }
    }

    /// Prints instructions for getting a token.
    func printGreeting(for configuration: Configuration) {
        guard programs != nil else { return }
        let key = DefaultKey(.programs, stateDirectory: configuration.node.state)
        let adminKey = DefaultKey(.admin, stateDirectory: configuration.node.state)
        let consoleKey = admin == nil ? "WXKEEPER_ADMIN_KEY" : adminKey.path
        let greeting = Self.greeting(for: configuration, key: key, consoleKey: consoleKey)

        // Use a separate thread, because the write can block if nothing is reading standard output.
        _ = startThread { try? Terminal.print(greeting) }
    }

    private static func isUnused(_ key: DefaultKey, by clients: [Client]) -> Bool {
        guard let hash = try? key.load()?.sha256 else { return false }
        return !clients.flatMap(\.keys).contains { $0.digest.hex == hash }
    }

    /// Builds the startup banner.
    ///
    /// It shows the key's path rather than the key, because standard output often ends up in a log.
    private static func greeting(for configuration: Configuration, key: DefaultKey, consoleKey: String) -> String {
        let url = configuration.node.localURL.text
        var target = "/token"
        if let app = configuration.apps.first(where: \.hasToken) {
            target += "?appid=\(app.id.rawValue.percentEncoded())"
        }
        let command = #"curl -H "Authorization: Bearer $(cat \#(key.path.shellQuoted))" '\#(url)\#(target)'"#
        return CommandPhrase.greeting(tokenCommand: command, url: url, consoleKeySource: consoleKey).translated
    }
}
