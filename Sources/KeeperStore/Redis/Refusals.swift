import Basics
import KeeperCore

extension Trouble {
    /// The errors that Redis names with a word of their own; each has a row `redis-WORD` in the message table.
    static let redisCodes = [
        "OOM", "MISCONF", "READONLY", "NOREPLICAS", "NOAUTH", "WRONGPASS", "NOPERM", "LOADING", "BUSY", "DENIED",
    ]

    /// Phrases that identify an error without a code of its own, or with a misleading one.
    static let redisPhrases = [
        ("The user executing the script can't", "NOPERM"), ("ACL failure in script", "NOPERM"),
        ("WAIT cannot be used with", "READONLY"), ("MASTERDOWN ", "READONLY"), ("UNBLOCKED ", "READONLY"),
        ("max number of clients", "MAXCLIENTS"), ("DB index", "DBINDEX"),
        ("without any password configured", "NOPASS"), ("no password is set", "NOPASS"),
        ("invalid password", "WRONGPASS"), ("unauthenticated", "NOAUTH"),
        ("MOVED ", "CLUSTER"), ("CLUSTERDOWN ", "CLUSTER"), ("CROSSSLOT ", "CLUSTER"), ("cluster mode", "CLUSTER"),
        ("for redis cluster", "CLUSTER"), ("same slot", "CLUSTER"),
        ("after non deterministic", "VERSION"), ("rong number of arg", "VERSION"),
        ("nknown Redis command", "COMMAND"), ("nknown command", "COMMAND"), ("not support", "COMMAND"),
        ("nsupported", "COMMAND"), ("not allow", "COMMAND"), ("disabled", "COMMAND"), ("forbid", "COMMAND"),
    ]

    /// Translates an error line.
    ///
    /// None of its text is kept: it may quote our arguments or a stranger's data.
    init(redisError line: String) {
        let line = line.printable(limit: 400)
        // Before Redis 7, the code of an error inside a script is in the middle of the line.
        let coded = Self.redisCodes.first { line.hasPrefix("\($0) ") || line.contains("-\($0) ") }
        let word = coded ?? Self.redisPhrases.first { line.contains($0.0) }?.1 ?? "OTHER"
        self.init("redis-\(word.lowercased())")
        // A denied key or channel is not the fault of the command that touched it.
        let deniesCommand = word == "NOPERM" && !line.contains("key") && !line.contains("channel")
        if deniesCommand || word == "COMMAND" || word == "OTHER" {
            self["command"] = Self.command(blamedIn: line).map { .text($0) }
        }
    }

    /// Which of our commands an error is about; inside a script, Redis names only the line that called it.
    private static func command(blamedIn error: String) -> String? {
        let words = error.uppercased().split { !$0.isLetter && !"'`".contains($0) }
        let quoted = words.filter { $0.first?.isLetter == false }.map { String($0.filter(\.isLetter)) }
        if let named = quoted.first(where: Scripts.commands.contains) { return named }
        guard let marker = error.firstRange(of: "user_script:"),
            let number = Int(error[marker.upperBound...].prefix(while: \.isNumber))
        else { return nil }
        return Scripts.commandsByLine[number]?.joined(separator: " / ")
    }

    /// An error of the system or a library that has no row of its own.
    init(unexpected error: any Error) { self.init("system-error", ["error": "\(error)"]) }
}

extension Scripts {
    /// The commands that each line of the source calls, counting from 1.
    fileprivate static let commandsByLine: [Int: [String]] = {
        var commands: [Int: [String]] = [:]
        for (index, line) in source.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            for call in line.split(separator: "redis.call('", omittingEmptySubsequences: false).dropFirst() {
                commands[index + 1, default: []].append(String(call.prefix(while: \.isLetter)))
            }
        }
        return commands
    }()

    /// Those, and the commands that are sent directly.
    fileprivate static let commands = Set(commandsByLine.values.joined()).union([
        "AUTH", "EVAL", "EVALSHA", "INFO", "PING", "SELECT", "SENTINEL", "SET", "SUBSCRIBE", "WAIT",
    ])
}

extension StoreError {
    static let unexpectedReply = StoreError.rejected(Trouble("redis-err"))
    static let closed = StoreError.unreachable(Trouble("connection-closed"))

    /// Whether the command is forbidden, renamed or unknown.
    var isDenial: Bool { ["redis-noperm", "redis-command"].contains(trouble.code) }
}
