import Basics
import FoundationEssentials

/// One of the two keys that a single node generates when its configuration has no clients.
struct DefaultKey {
    /// The raw values are the names of the files.
    enum Holder: String {
        case programs = "client.key"
        case admin = "admin.key"
    }

    let path: String

    init(_ holder: Holder, stateFolder: String) {
        path = "\(stateFolder)/\(holder.rawValue)"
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
