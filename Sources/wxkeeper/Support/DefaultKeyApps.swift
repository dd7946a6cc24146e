import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperRegistry
import KeeperStore
import Localization
import Storage

/// The file that lists the apps of the generated `client.key`, one per line.
///
/// Without it, the key would also cover every app that is added later.
struct DefaultKeyApps {
    private static let name = "client.apps"
    private static let maxBytes = 1 << 20

    let stateDirectory: String

    var path: String { "\(stateDirectory)/\(Self.name)" }

    /// Returns nil if the file is missing.
    func load() throws(CommandError) -> Set<AppID>? {
        guard FileManager.default.fileExists(atPath: path) else { return nil }
        let text: String
        do {
            text = try SmallFile(path: path, limit: Self.maxBytes).text()
        } catch {
            throw CommandError(.configuration, CommandPhrase.cannotReadSecret(source: path, reason: error))
        }

        let appids = text.split(whereSeparator: \.isWhitespace).map(String.init)
        guard appids.allSatisfy({ $0.isName() }) else {
            throw CommandError(.configuration, CommandPhrase.invalidValue(in: path, CommandPhrase.appFileRule))
        }
        return Set(appids.map { AppID($0) })
    }

    func save(_ apps: Set<AppID>) throws(StoreError) {
        let text = apps.sorted().map { "\($0)\n" }.joined()
        try OpenFile.createDirectory(stateDirectory)
        try OpenFile.replace(Self.name, in: stateDirectory, with: Data(text.utf8))
    }

    /// The apps that the node has now, in its configuration and in `node.state`.
    static func current(in configuration: Configuration) throws(RegistryFile.Unusable) -> Set<AppID> {
        let copy = try RegistryFile(in: configuration.node.state, of: configuration.cluster).read()
        return Set(Registry(file: configuration, copy: copy).makeDirectory().configuration.apps.map(\.id))
    }
}
