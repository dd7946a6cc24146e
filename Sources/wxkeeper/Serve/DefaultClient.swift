import Basics
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import Logging

/// Lets a node that was started without clients be used with the `DefaultKey`; for any other node it does nothing.
struct DefaultClient {
    private var client: Client?
    private var greeting: String?

    /// Decides once, at the start, whether the node uses the key, and creates the key if it is needed.
    init(for configuration: Configuration) throws(CommandError) {
        guard configuration.clients.isEmpty else { return }

        // The nodes of a cluster would each make another key. But a single node that joins one keeps the key it has.
        let key = DefaultKey(stateFolder: configuration.node.state)
        guard configuration.cluster == nil || key.exists else { return }

        client = Client(defaultKey: try key.loadOrCreate())
        greeting = Self.greeting(for: configuration, key: key)
    }

    /// Adds the default client if the configuration has no other.
    func added(to configuration: Configuration) -> Configuration {
        var configuration = configuration
        if let client, configuration.clients.isEmpty {
            configuration.clients = [client]
        }
        return configuration
    }

    /// Warns if a key on the disk no longer works; it reads that disk, and so may block.
    static func warnIfKeyIsUnused(in configuration: Configuration, logger: Logger) {
        let key = DefaultKey(stateFolder: configuration.node.state)
        if isUnused(key, by: configuration.clients) {
            logger.log(.defaultKeyUnused(path: key.path))
        }
    }

    /// Tells the user how to get a first token.
    func printGreeting() {
        guard let greeting else { return }

        // Writing blocks if nobody reads standard output.
        _ = startThread { try? Console.print(greeting) }
    }

    private static func isUnused(_ key: DefaultKey, by clients: [Client]) -> Bool {
        guard let hash = try? key.load()?.sha256 else { return false }
        return !clients.flatMap(\.keys).contains { $0.digest.hex == hash }
    }

    /// Names the key's file rather than the key, because standard output often ends up in a log.
    private static func greeting(for configuration: Configuration, key: DefaultKey) -> String {
        let url = configuration.node.localURL.text
        var target = "/token"
        if let app = configuration.apps.first {
            target += "?appid=\(app.id.rawValue.percentEncoded())"
        }
        let command = #"curl -H "Authorization: Bearer $(cat \#(key.path.shellQuoted))" '\#(url)\#(target)'"#
        return CommandPhrase.greeting(tokenCommand: command, url: url).translated
    }
}
