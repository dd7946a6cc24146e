import Basics
import FoundationEssentials

/// The key that a single node generates when its configuration has no clients.
struct DefaultKey {
    let path: String

    init(stateFolder: String) {
        path = stateFolder + "/client.key"
    }

    var exists: Bool { FileManager.default.fileExists(atPath: path) }

    /// Nil if there is no key yet.
    func load() throws(CommandError) -> Secret? {
        guard exists else { return nil }
        return try Secret(file: path, source: path)
    }

    func loadOrCreate() throws(CommandError) -> Secret {
        if !exists {
            try PrivateFile.create(at: path, text: Secret.random().reveal())
        }
        return try Secret(file: path, source: path)
    }
}
