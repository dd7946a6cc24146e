public import KeeperCore

extension StoreRefusal {
    /// Everything that a store refuses, and what to do about it.
    public static let all: [StoreRefusal] = [
        ("OOM", "Redis has reached its maxmemory", "raise maxmemory, or remove other data"),
        ("MISCONF", "Redis cannot save to its disk and refuses writes", "check its disk and its log"),
        ("READONLY", "this Redis is a replica", "point cluster.redis at the master, or use Sentinel"),
        ("NOREPLICAS", "Redis has fewer replicas than min-replicas-to-write", "bring its replicas back"),
        ("NOAUTH", "Redis requires a password", "add it to cluster.redis and restart the node"),
        ("WRONGPASS", "Redis rejects the user or password", "correct cluster.redis and restart the node"),
        ("NOPASS", "cluster.redis has a password, but Redis has none", "set it in Redis, or remove it here"),
        ("NOPERM", "the Redis user lacks a permission", "run the ACL SETUSER line in docs/redis.md"),
        ("LOADING", "Redis is still loading its data", "wait until it has finished"),
        ("BUSY", "another program's script is blocking Redis", "stop it with SCRIPT KILL"),
        ("MAXCLIENTS", "Redis has too many clients", "raise maxclients"),
        ("DENIED", "Redis is in protected mode", "give it a password"),
        ("DBINDEX", "Redis has no database with this number", "correct the number at the end of cluster.redis"),
        ("CLUSTER", "Redis Cluster is not supported", "use a single server or Sentinel"),
        ("VERSION", "this Redis is too old", "use Redis 5.0 or later, or Valkey"),
        ("COMMAND", "Redis or its proxy lacks a command", "enable the commands listed in docs/redis.md"),
        ("ERR", "Redis gave an unexpected answer", "check its log, and that cluster.redis points at Redis"),
        ("DISKFULL", "the disk that holds the state file is full", "free some space"),
        ("STATEFILE", "the state file is not accessible", "check the disk and the permissions of node.state"),
        ("LOCKED", "another process is using the state file", "stop it, or give this node its own node.state"),
    ].map(StoreRefusal.init)

    /// Phrases that identify an error without a code of its own, or with a misleading one.
    private static let phrases = [
        ("The user executing the script can't", "NOPERM"), ("ACL failure in script", "NOPERM"),
        ("WAIT cannot be used with", "READONLY"), ("MASTERDOWN ", "READONLY"), ("UNBLOCKED ", "READONLY"),
        ("max number of clients", "MAXCLIENTS"), ("DB index", "DBINDEX"),
        ("without any password configured", "NOPASS"), ("no password is set", "NOPASS"),
        ("invalid password", "WRONGPASS"), ("unauthenticated", "NOAUTH"),
        ("MOVED ", "CLUSTER"), ("CLUSTERDOWN ", "CLUSTER"), ("CROSSSLOT ", "CLUSTER"), ("cluster mode", "CLUSTER"),
        ("after non deterministic", "VERSION"), ("rong number of arg", "VERSION"),
        ("nknown Redis command", "COMMAND"), ("nknown command", "COMMAND"), ("not supported", "COMMAND"),
    ]

    /// The entry for a code, or that for `ERR`.
    static func named(_ code: String) -> StoreRefusal { all.first { $0.code == code } ?? named("ERR") }

    /// Translates an error line.
    ///
    /// None of its text is kept: it may quote our arguments or a stranger's data.
    init(line: String) {
        let line = line.prefix(400)
        // Before Redis 7, the code of an error inside a script is in the middle of the line.
        let coded = Self.all.first {
            $0.code != "ERR" && (line.hasPrefix("\($0.code) ") || line.contains("-\($0.code) "))
        }
        self = coded ?? .named(Self.phrases.first { line.contains($0.0) }?.1 ?? "ERR")
    }
}

extension StoreError {
    static let unexpectedReply = StoreError.rejected(.named("ERR"))
    static let closed = StoreError.unreachable(reason: "the store is closed")

    /// Whether the command is forbidden, renamed or unknown.
    var isDenial: Bool { self == .rejected(.named("NOPERM")) || self == .rejected(.named("COMMAND")) }

    /// The error in words that are safe to log.
    public var sentence: String {
        switch self {
        case .unreachable(let reason): reason
        case .timedOut: "no answer in time"
        case .rejected(let refusal): refusal.description
        }
    }
}
