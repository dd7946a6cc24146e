import Basics
import KeeperMessages

/// One pass over a configuration: its input, what has been asked for, and the problems found so far.
final class Reader {
    /// A value that may appear only once in its group.
    struct UniqueValue: Hashable {
        enum Group: Hashable {
            case apps, mirrorKeys, clients, clientKeys
            case subscribers(of: String)
            case subscribedClients(of: String)
        }

        let text: String
        let group: Group
    }

    private static let maxFileBytes = 16 << 20

    /// The path of the file; nil if there are only variables.
    let file: String?
    let environment: [String: String]
    private let bytes: [UInt8]
    /// Where relative paths start.
    private let folder: String

    /// Whether the values were sent to the API, and so must not be able to name a file or a variable.
    var isFromAPI = false
    /// Where the URLs of subscribers must lead; nil for anywhere.
    var subscriberNetworks: [Network]?

    var mistakes: [Problem] = []
    var warnings: [Problem] = []
    /// Whether every user may read the file, and no warning has said so yet.
    var owesPublicFileWarning = false
    /// The keys that were asked for in each kind of section, such as `apps[]`, in the order in which to offer them.
    var knownKeys: [String: [String]] = [:]
    /// The variables that were asked for, whether they are set or not.
    var knownVariables: Set<String> = []
    /// The paths of the files that were asked for, before `resolve`.
    var namedFiles: Set<String> = []
    /// The key path at which each value that must be unique appeared last.
    var uniqueValues: [UniqueValue: String] = [:]

    init(_ bytes: [UInt8], file: String?, folder: String, environment: [String: String]) {
        self.bytes = bytes
        self.file = file
        self.folder = folder
        self.environment = environment
    }

    /// Loads the file at `path`, if there is one.
    convenience init(file path: String?, environment: [String: String]) throws(ConfigurationError) {
        guard let path else {
            self.init([], file: nil, folder: ".", environment: environment)
            return
        }

        let file = try Self.load(path)
        let folder = Folder.parent(of: path)
        self.init(file.bytes, file: path, folder: folder, environment: environment)
        owesPublicFileWarning = file.isPublic
    }

    private static func load(_ path: String) throws(ConfigurationError) -> SmallFile {
        do {
            return try SmallFile(path: path, limit: maxFileBytes)
        } catch {
            let problem = Problem(.unreadableConfiguration(reason: error.description), source: path)
            throw ConfigurationError(problems: [problem])
        }
    }

    /// Returns the root of the document; with `only`, parsing stops once those sections have been seen.
    func parse(only sections: Set<String>? = nil) throws(ConfigurationError) -> Value {
        guard let file else { return Value(reader: self, source: "environment") }
        do {
            let document = try YAMLParser(bytes).document(until: sections)
            return Value(reader: self, source: file, yaml: document, line: 1)
        } catch {
            mistakes.append(
                Problem(.mismatch(found: error.found, allowed: error.allowed), source: file, line: error.line)
            )
            throw makeError()
        }
    }

    /// Throws if any value was rejected.
    func finish() throws(ConfigurationError) {
        guard mistakes.isEmpty else { throw makeError() }
    }

    /// Lists each mistake once: those of the file by line, then those of the variables.
    private func makeError() -> ConfigurationError {
        // On a line with a full-width colon or the like, the other mistakes only follow from that character.
        var problems = Lookalikes.problems(in: bytes, file: file ?? "")
        let explainedLines = Set(problems.map(\.line))

        // A section of the wrong type is rejected anew for each key that is asked of it.
        var seen: Set<Problem> = []
        for mistake in mistakes where !explainedLines.contains(mistake.line) {
            if seen.insert(mistake).inserted {
                problems.append(mistake)
            }
        }

        problems.sort { first, second in
            guard let firstLine = first.line else { return false }
            guard let secondLine = second.line else { return true }
            return firstLine < secondLine
        }
        return ConfigurationError(problems: problems)
    }

    // MARK: Files

    /// Lets a relative path start at the folder of the configuration file; nil for text that cannot be a path.
    func resolve(_ path: String) -> String? {
        if path.isEmpty || path.utf8.contains(0) { return nil }
        return path.hasPrefix("/") ? path : "\(folder)/\(path)"
    }
}
