/// The Redis commands that wxkeeper uses.
///
/// Error messages use this to name the command that was rejected. A name always comes from these tables and never from
/// the error, so untrusted text cannot get into a message.
struct UsedCommands: Sendable {
    private static let sentDirectly: Set = [
        "AUTH", "CLUSTER", "EVAL", "EVALSHA", "INFO", "PING", "SELECT", "SENTINEL", "SET", "SUBSCRIBE", "WAIT",
    ]

    /// The commands that each line of the script calls.
    private let byScriptLine: [[String]]
    private let all: Set<String>

    init(script: String) {
        byScriptLine = script.split(separator: "\n", omittingEmptySubsequences: false).map(Self.commands(calledIn:))
        all = Self.sentDirectly.union(byScriptLine.joined())
    }

    /// The command that an error is about, or nil if the error does not say.
    ///
    /// If there are several candidates, all are listed.
    func blamed(in error: String) -> String? {
        quotedCommand(in: error) ?? commandsOnScriptLine(namedIn: error)
    }

    /// Finds a quoted command, as in `unknown command 'time'`.
    ///
    /// Older versions of Redis use backticks.
    private func quotedCommand(in error: String) -> String? {
        let quotes = "'`"
        let words = error.uppercased().split { !$0.isLetter && !quotes.contains($0) }
        let quotedWords = words.filter { $0.first.map(quotes.contains) == true }
        let names = quotedWords.map { String($0.filter(\.isLetter)) }
        return names.first(where: all.contains)
    }

    /// For an error inside a script, Redis names only the line that made the call, as in `user_script:13`.
    private func commandsOnScriptLine(namedIn error: String) -> String? {
        guard let marker = error.firstRange(of: "user_script:") else { return nil }
        let digits = error[marker.upperBound...].prefix(while: \.isNumber)
        guard let lineNumber = Int(digits), (1...byScriptLine.count).contains(lineNumber) else { return nil }

        let commands = byScriptLine[lineNumber - 1]
        return commands.isEmpty ? nil : commands.joined(separator: " / ")
    }

    private static func commands(calledIn line: Substring) -> [String] {
        let calls = line.split(separator: "redis.call('", omittingEmptySubsequences: false).dropFirst()
        return calls.map { String($0.prefix(while: \.isLetter)) }
    }
}
