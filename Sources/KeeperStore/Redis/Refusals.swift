import Basics
import KeeperCore

extension StoreRefusal {
    /// The errors that Redis names with a code of their own.
    private static let redisCodes: KeyValuePairs<String, RedisReason> = [
        "OOM": .outOfMemory,
        "MISCONF": .cannotSave,
        "READONLY": .readOnly,
        "NOREPLICAS": .tooFewReplicas,
        "NOAUTH": .passwordRequired,
        "WRONGPASS": .wrongPassword,
        "NOPERM": .noPermission,
        "LOADING": .loading,
        "BUSY": .busy,
        "DENIED": .protectedMode,
    ]

    /// Phrases that identify an error without a code of its own, or with a misleading one; the first match counts.
    private static let redisPhrases: KeyValuePairs<String, RedisReason> = [
        "The user executing the script can't": .noPermission,
        "ACL failure in script": .noPermission,
        "WAIT cannot be used with": .readOnly,
        "MASTERDOWN ": .readOnly,
        "UNBLOCKED ": .readOnly,
        "max number of clients": .tooManyClients,
        "DB index": .unknownDatabase,
        "without any password configured": .passwordNotSet,
        "no password is set": .passwordNotSet,
        "invalid password": .wrongPassword,
        "unauthenticated": .passwordRequired,
        "MOVED ": .clusterMode,
        "CLUSTERDOWN ": .clusterMode,
        "CROSSSLOT ": .clusterMode,
        "cluster mode": .clusterMode,
        "for redis cluster": .clusterMode,
        "same slot": .clusterMode,
        "after non deterministic": .tooOld,
        "rong number of arg": .tooOld,
        "nknown Redis command": .commandUnavailable,
        "nknown command": .commandUnavailable,
        "not support": .commandUnavailable,
        "nsupported": .commandUnavailable,
        "not allow": .commandUnavailable,
        "disabled": .commandUnavailable,
        "forbid": .commandUnavailable,
    ]

    /// Translates an error line.
    ///
    /// None of its text is kept: it may quote our arguments or a stranger's data.
    init(redisError line: String) {
        let line = line.printable(limit: 400)
        // Before Redis 7, the code of an error inside a script is in the middle of the line.
        let coded = Self.redisCodes.first { line.hasPrefix("\($0.key) ") || line.contains("-\($0.key) ") }
        let match = coded ?? Self.redisPhrases.first { line.contains($0.key) }
        let reason = match?.value ?? .unknownError

        // A denied key or channel is not the fault of the command that touched it.
        let deniesCommand = reason == .noPermission && !line.contains("key") && !line.contains("channel")
        let blamesCommand = deniesCommand || reason == .commandUnavailable || reason == .unknownError
        self = .redis(reason, command: blamesCommand ? Self.command(blamedIn: line) : nil)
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
    static let unexpectedReply = StoreError.rejected(.redis(.unexpectedReply))
    static let closed = StoreError.unreachable(.closed)

    /// Whether the command is forbidden, renamed or unknown.
    var isDenial: Bool { [.noPermission, .commandUnavailable].contains(refusal?.redisReason) }
}
