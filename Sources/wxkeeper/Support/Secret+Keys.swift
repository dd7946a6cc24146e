import Basics
import Glibc
import KeeperConfiguration

extension Secret {
    /// A new client key or cluster secret.
    static func random() -> Secret {
        GeneratedKey.make()
    }

    /// Reads one word from a file, or from standard input for `-`.
    ///
    /// Errors name `source` and not the path, which may be the secret itself, given by mistake.
    init(file path: String, source: String) throws(CommandError) {
        let text: String
        if path == "-" {
            text = readLine() ?? ""
        } else {
            do {
                text = try SmallFile(path: path).text
            } catch {
                throw CommandError(.usage, CommandPhrase.cannotReadSecret(source: source, reason: "\(error)"))
            }
        }
        try self.init(word: text.trimmed, source: source)
    }

    /// Accepts only visible ASCII, which is safe in an HTTP header.
    init(word: String, source: String) throws(CommandError) {
        guard !word.isEmpty, word.utf8.allSatisfy(\.isVisible) else {
            throw CommandError(.usage, CommandPhrase.malformedSecret(source: source))
        }
        self.init(word)
    }

    /// The hash in hexadecimal, as it appears in the configuration.
    var sha256: String { Crypto.sha256(reveal().utf8).hex }

    /// An item of `clients:` for this key.
    func clientEntry(id: String, permissions: String = "read, refresh, login") -> String {
        """
          - id: \(id)
            key: { sha256: \(sha256) }
            apps: all
            can: [\(permissions)]
        """
    }
}
