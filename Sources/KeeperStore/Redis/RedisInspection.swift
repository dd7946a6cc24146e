package import Basics
package import KeeperCore
package import KeeperMessages
import Logging
package import RedisClient

/// What `wxkeeper check --live` finds out about Redis.
///
/// It writes only scratch keys, and removes them.
package struct RedisInspection: Sendable {
    /// Whether a cluster's lease is held.
    package enum Activity: Sendable { case running, stopped }

    /// The server's version; nil if it does not tell.
    package private(set) var version: String?
    /// The `host:port` that answered.
    package private(set) var address = ""
    /// Settings that should be changed.
    package private(set) var warnings: [Message] = []
    /// Set if a cluster of the same name uses another secret.
    package private(set) var otherSecret: Activity?

    /// Why a node could not work with this Redis.
    package struct Failure: Error, Sendable {
        /// What a node would report.
        package let error: StoreError
        /// The error as Redis worded it, in printable ASCII and without passwords; nil if Redis sent none.
        package let reply: String?
    }

    private let patience: Duration
    private var deadline: Deadline { .now + patience }

    /// Runs every script as a node would, allowing `patience` for each.
    package init(
        cluster: String,
        route: RedisRoute,
        secret: Secret,
        hasMirrors: Bool,
        patience: Duration
    ) async throws(Failure) {
        self.patience = patience
        let transcript = ErrorTranscript()
        let error = await ErrorTranscript.$current.withValue(transcript) {
            await inspect(cluster: cluster, route: route, secret: secret, hasMirrors: hasMirrors)
        }
        if let error { throw Failure(error: error, reply: transcript.words(for: error, on: route)) }
    }

    private mutating func inspect(
        cluster: String,
        route: RedisRoute,
        secret: Secret,
        hasMirrors: Bool
    ) async -> StoreError? {
        let scratch = Scripts(cluster: cluster, secret: secret, scratch: "check:\(UInt32.random(in: 0 ... .max)):")
        let store = RedisStore(scratch, route: route, logger: Logger(label: "check") { _ in SwiftLogNoOpLogHandler() })
        let app = CredentialID(AppID("check"))
        let mirrorKey = MirrorKey(scratch.key(of: CredentialID(AppID("mirror"))), .token)
        var failure: StoreError?
        do throws(StoreError) {
            let connection = try await store.commands.connection(before: deadline)
            try await runScripts(in: store, on: app)
            try await runRepairs(in: store, on: connection)
            if hasMirrors {
                let mirror = TokenMirror(token: Token("check"), left: .seconds(60), keys: [mirrorKey])
                try await store.mirror([mirror], before: deadline)
            }
            let info = try await store.serverInfo()
            (version, address) = (info.version, connection.endpoint.address)
            if let warning = info.warning(hasMirrors: hasMirrors) { warnings.append(warning) }
            do { try await store.subscribe() } catch { if error.isDenial { warnings.append(ServerInfo.noHints) } }
            otherSecret = try await findOtherSecret(Scripts(cluster: cluster, secret: secret), on: connection)
        } catch {
            failure = error
        }
        let keys = scratch.sharedKeys + [scratch.key(of: app), scratch.key(of: .terms), mirrorKey.name]
        do {
            try await store.commands.connection().send(["UNLINK"] + keys)
        } catch {
            failure = failure ?? error
            if error.isDenial { _ = try? await store.commands.connection().send(["DEL"] + keys) }
        }
        await store.close()
        return failure
    }

    private func runScripts(in store: RedisStore, on app: CredentialID) async throws(StoreError) {
        let me = Member(name: NodeName("check"), incarnation: 1, address: "")
        let call = OpenCall(id: 1, window: .zero)
        var tick = Tick(member: me)
        (tick.expired, tick.cursor, tick.isLeaving) = (Heartbeat(), 0, true)
        let first = try await store.perform(.tick(tick), before: deadline)
        tick.isLeaving = false
        // `store` needs a real token, and uses no command of Redis that `put` does not.
        let commands: [StoreCommand] = [
            .tick(tick), .begin(.init(app, call: call, expected: nil, holder: 1, epoch: first.heartbeat.epoch)),
            .finish(.init(app, callID: call.id)),
            .put(.init(app, credential: nil, expectedVersion: 0, placeholder: call)),
            .tick(tick), .release(me.name),
        ]
        for command in commands {
            guard try await store.perform(command, before: deadline).isReplicated else {
                throw .rejected(.redis(.notReplicated))
            }
        }
        try await store.append([0], to: .terms, before: deadline)
        _ = try await store.history(.terms, limit: 1, before: deadline)
    }

    /// Some commands run only when the scripts meet damaged data, so this leaves some for them.
    private func runRepairs(in store: RedisStore, on redis: RedisConnection) async throws(StoreError) {
        let oversized = String(repeating: "x", count: 8000)
        let changes = store.scripts.sharedKeys[2]
        try await redis.send(["ZADD", changes, "+inf", "future", "1", oversized], before: deadline)
        try await redis.send(["LPUSH", store.scripts.key(of: .terms), oversized], before: deadline)
        var tick = Tick(member: Member(name: NodeName("check"), incarnation: 1, address: ""))
        tick.cursor = 0
        _ = try await store.perform(.tick(tick), before: deadline)
        _ = try await store.history(.terms, limit: 1, before: deadline)
    }

    private func findOtherSecret(_ scripts: Scripts, on redis: RedisConnection) async throws(StoreError) -> Activity? {
        let lease = try await redis.send(["HMGET", scripts.sharedKeys[0], "holder", "member"], before: deadline)
        if !lease[0].text.isEmpty {
            return scripts.holder(lease[0].text, sealed: lease[1].text) == nil ? .running : nil
        }
        let term = try await redis.evaluate(scripts.history(.terms, limit: 1), before: deadline)
        return Scripts.result(of: term).elements.count > scripts.entries(in: term, of: .terms).count ? .stopped : nil
    }
}

/// What `INFO` says, and what should be changed.
struct ServerInfo {
    static let noHints = Message.redisWithoutSubscribe

    private var fields: [Substring: String] = [:]

    init(_ text: String) {
        for line in text.split(whereSeparator: \.isNewline) {
            let parts = line.split(separator: ":", maxSplits: 1)
            if parts.count == 2, parts[1].isPlainWord { fields[parts[0]] = String(parts[1]) }
        }
    }

    var version: String? { fields["valkey_version"].map { "\($0) (Valkey)" } ?? fields["redis_version"] }

    func warning(hasMirrors: Bool) -> Message? {
        let policy = fields["maxmemory_policy"] ?? ""
        // Only mirrors have a TTL, so the volatile policies leave the other keys alone.
        if policy.hasPrefix("allkeys-") || policy.hasPrefix("volatile-") && hasMirrors {
            return .redisEvicts(policy: policy)
        }
        return fields["run_id"] == nil || fields["master_replid"] == nil ? .redisWithoutInfo : nil
    }
}
