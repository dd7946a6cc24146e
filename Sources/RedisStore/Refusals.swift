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
        ("after non deterministic", "VERSION"), ("rong number of arg", "VERSION"),
        ("nknown Redis command", "COMMAND"), ("nknown command", "COMMAND"), ("not supported", "COMMAND"),
    ]

    /// Translates an error line.
    ///
    /// None of its text is kept: it may quote our arguments or a stranger's data.
    init(redisError line: String) {
        let line = line.prefix(400)
        // Before Redis 7, the code of an error inside a script is in the middle of the line.
        let coded = Self.redisCodes.first { line.hasPrefix("\($0) ") || line.contains("-\($0) ") }
        let word = coded ?? Self.redisPhrases.first { line.contains($0.0) }?.1 ?? "ERR"
        self.init("redis-\(word.lowercased())")
    }

    /// An error of the system or a library that has no row of its own.
    init(unexpected error: any Error) { self.init("system-error", ["error": "\(error)"]) }
}

extension StoreError {
    static let unexpectedReply = StoreError.rejected(Trouble("redis-err"))
    static let closed = StoreError.unreachable(Trouble("connection-closed"))

    /// Whether the command is forbidden, renamed or unknown.
    var isDenial: Bool { ["redis-noperm", "redis-command"].contains(trouble.code) }
}
