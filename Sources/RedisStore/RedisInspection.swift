public import KeeperCore
internal import Logging

/// What `wxkeeper check --live` finds out about Redis.
///
/// It writes only scratch keys, and removes them.
public struct RedisInspection: Sendable {
    /// The number of apps that are searched for a token.
    public static let mostApps = 100

    /// The server's version; nil if it does not tell.
    public private(set) var version: String?
    /// The `host:port` that answered.
    public private(set) var address = ""
    /// Settings that should be changed, one sentence each.
    public private(set) var warnings: [String] = []
    /// The first token that has not expired.
    public private(set) var found: (app: AppID, token: Token)?

    private let patience: Duration
    private var deadline: Deadline { .now + patience }

    /// Runs every script as a node would, allowing `patience` for each.
    /// - Throws: the reason why a node could not work with this Redis.
    public init(
        cluster: String, route: RedisRoute, secret: String, apps: [AppID], hasMirrors: Bool, patience: Duration
    ) async throws(StoreError) {
        self.patience = patience
        let scratch = Scripts(cluster: cluster, secret: secret, scratch: "check:\(UInt32.random(in: 0 ... .max)):")
        let store = RedisStore(scratch, route: route, logger: Logger(label: "check") { _ in SwiftLogNoOpLogHandler() })
        let app = AppID("check")
        var failure: StoreError?
        do throws(StoreError) {
            let connection = try await store.commands.connection(before: deadline)
            let now = try await runScripts(in: store, on: app)
            let info = try await store.serverInfo()
            (version, address) = (info.version, connection.endpoint.address)
            if let warning = info.warning(hasMirrors: hasMirrors) { warnings.append(warning) }
            do { try await store.subscribe() } catch { if error.isDenial { warnings.append(ServerInfo.noHints) } }
            found = try await firstToken(of: apps, Scripts(cluster: cluster, secret: secret), on: connection, at: now)
        } catch {
            failure = error
        }
        let keys = scratch.sharedKeys + [scratch.key(of: app), scratch.key(of: .terms)]
        do { try await store.commands.connection().send(["UNLINK"] + keys) } catch { failure = failure ?? error }
        await store.close()
        if let failure { throw failure }
    }

    /// Returns the store's time.
    private func runScripts(in store: RedisStore, on app: AppID) async throws(StoreError) -> Instant {
        let me = Member(name: NodeName("check"), incarnation: 1, address: "")
        let call = OpenCall(id: 1, window: .zero)
        var tick = Tick(member: me)
        (tick.expired, tick.cursor, tick.isLeaving) = (Heartbeat(), 0, true)
        let first = try await store.perform(.tick(tick), before: deadline)
        tick.isLeaving = false
        // `store` needs a real token, and uses no command of Redis that `put` does not.
        let commands: [StoreCommand] = [
            .tick(tick), .begin(app, call, over: nil, holder: 1, epoch: first.heartbeat.epoch, isInDoubt: false),
            .finish(app, call: call.id), .put(app, nil, nil, over: 0, placeholder: call, isInDoubt: false),
            .tick(tick), .release(me.name),
        ]
        for command in commands {
            guard try await store.perform(command, before: deadline).isReplicated else { throw .rejected(.noReplica) }
        }
        try await store.append([0], to: .terms, before: deadline)
        _ = try await store.history(.terms, limit: 1, before: deadline)
        return first.time
    }

    private func firstToken(
        of apps: [AppID], _ scripts: Scripts, on connection: RedisConnection, at now: Instant
    ) async throws(StoreError) -> (AppID, Token)? {
        let reads = apps.prefix(Self.mostApps).map { ["HMGET", scripts.key(of: $0), "version", "token"] }
        for (app, fields) in zip(apps, try await connection.pipeline(reads, before: deadline)) {
            let credential = scripts.credential(fields[1].text, of: app, version: UInt64(fields[0].text) ?? 0)
            if let credential, credential.expiresAt > now { return (app, credential.token) }
        }
        return nil
    }
}

/// What `INFO` says, and what should be changed.
struct ServerInfo {
    static let noHints =
        "Redis does not allow SUBSCRIBE, so new tokens take up to 0.4 s to reach this node; "
        + "allow PUBLISH and SUBSCRIBE as in docs/redis.md"

    private var fields: [Substring: String] = [:]

    init(_ text: String) {
        for line in text.split(whereSeparator: \.isNewline) {
            let parts = line.split(separator: ":", maxSplits: 1)
            if parts.count == 2, parts[1].isPlainWord { fields[parts[0]] = String(parts[1]) }
        }
    }

    var version: String? { fields["valkey_version"].map { "\($0) (Valkey)" } ?? fields["redis_version"] }

    func warning(hasMirrors: Bool) -> String? {
        let policy = fields["maxmemory_policy"] ?? ""
        // Only mirrors have a TTL, so the volatile policies leave the other keys alone.
        if policy.hasPrefix("allkeys-") || policy.hasPrefix("volatile-") && hasMirrors {
            let victims = policy.hasPrefix("allkeys-") ? "the lease and the tokens" : "the mirrored tokens"
            return "Redis may evict \(victims) under maxmemory-policy \(policy); set maxmemory-policy noeviction"
        }
        guard fields["run_id"] == nil || fields["master_replid"] == nil else { return nil }
        return "Redis does not identify itself through INFO, so every reconnection pauses rotations for a few seconds "
            + "and a failover behind a proxy can go unnoticed; allow INFO"
    }
}
