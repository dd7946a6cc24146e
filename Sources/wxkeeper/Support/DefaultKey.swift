import Basics
import FoundationEssentials

/// One of the two keys that a single node generates when its configuration has no clients.
struct DefaultKey {
    /// Who uses the key.
    ///
    /// The raw value is the file name.
    enum Holder: String, CaseIterable {
        case programs = "client.key"
        case admin = "admin.key"
    }

    let path: String

    init(_ holder: Holder, stateDirectory: String) {
        path = "\(stateDirectory)/\(holder.rawValue)"
    }

    var exists: Bool { FileManager.default.fileExists(atPath: path) }

    /// Loads the key, or returns nil if it has not been generated yet.
    func load() throws(CommandError) -> Secret? {
        guard exists else { return nil }
        return try Secret(file: path, source: path)
    }

    func loadOrCreate(isDryRun: Bool) throws(CommandError) -> Secret {
        if !exists {
            if isDryRun { return .random() }
            try PrivateFile.create(at: path, text: Secret.random().reveal())
        }
        return try Secret(file: path, source: path)
    }
}
