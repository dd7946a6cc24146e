import Basics
import FoundationEssentials

/// The key that a single node generates when its configuration has no clients.
struct DefaultKey {
    let path: String

    init(stateFolder: String) {
        path = stateFolder + "/client.key"
    }

    var exists: Bool { FileManager.default.fileExists(atPath: path) }

    /// Reads the key, and creates it the first time.
    func load() throws(CommandError) -> Secret {
        if !exists {
            try PrivateFile.create(at: path, text: Secret.random().reveal())
        }
        return try Secret(file: path, source: path)
    }
}
