import Basics
import KeeperConfiguration
import Localization

extension Secret {
    /// A new client key or cluster secret.
    static func random() -> Secret {
        GeneratedKey.make()
    }

    /// Reads a secret from a file, or from standard input if `path` is `-`.
    ///
    /// Errors mention `source` instead of the path, in case the user passed the secret itself by mistake.
    init(file path: String, source: String, adviceIfEmpty: Localized? = nil) throws(CommandError) {
        let text = try Self.text(ofFile: path, source: source)
        guard !text.isEmpty else {
            let phrase =
                path == "-" ? CommandPhrase.emptyInput(source: source) : CommandPhrase.emptySecretFile(source: source)
            throw CommandError(.usage, phrase.followed(by: adviceIfEmpty))
        }
        try self.init(word: text, source: source)
    }

    /// Accepts only visible ASCII, which is safe in an HTTP header, and warns about the syntax of a `.env` file.
    init(word: String, source: String) throws(CommandError) {
        if let syntax = ForeignSyntax(inValue: word) {
            Terminal.warn("\(source): \(syntax.text(in: .user))")
        }
        guard !word.isEmpty, word.utf8.allSatisfy(\.isVisible) else {
            throw CommandError(.usage, CommandPhrase.malformedSecret(source: source))
        }
        self.init(word)
    }

    /// Reads the text of a secret, which may be empty, as `init(file:source:adviceIfEmpty:)` does.
    static func text(ofFile path: String, source: String) throws(CommandError) -> String {
        do {
            if path == "-" { return try SmallFile.lineOfStandardInput() }
            return try SmallFile(path: path).text()
        } catch {
            throw CommandError(.usage, CommandPhrase.cannotReadSecret(source: source, reason: error))
        }
    }

    /// The hash in hexadecimal, as it appears in the configuration.
    var sha256: String { Crypto.sha256(reveal().utf8).hex }

    /// Returns a YAML entry for this key, to go under `clients:`.
    ///
    /// `apps` is the value in YAML, or nil for an admin.
    func clientEntry(id: String, apps: String?, permissions: String) -> String {
        let lines = ["id: \(id)", "key: { sha256: \(sha256) }", apps.map { "apps: \($0)" }, "can: [\(permissions)]"]
        return "  - " + lines.compactMap(\.self).joined(separator: "\n    ")
    }
}
