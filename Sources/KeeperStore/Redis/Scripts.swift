import Basics
import FoundationEssentials
import KeeperCore
import Synchronization

/// The Swift side of `scripts.lua`: key names, arguments and replies, sealed on the way in and opened on the way out.
final class Scripts: Sendable {
    static let source = String(decoding: PackageResources.scripts_lua, as: UTF8.self)
    static let digest = Crypto.sha1(source.utf8).hex

    /// The keys of one `compare`, which keeps Redis busy for about a millisecond.
    static let mostMirrors = 200

    private let prefix: String
    private let seal: Seal
    /// Ticks reuse their seals, because a key is only good for about four billion random nonces.
    private let lastSealed = Mutex<(member: Member, seals: [String])?>(nil)

    /// `scratch` extends the prefix of all keys, for trials that must not touch the cluster's own.
    init(cluster: String, secret: Secret, scratch: String = "") {
        prefix = "wxkeeper:{\(cluster)}:\(scratch)"
        seal = Seal(secret: secret, cluster: cluster + scratch)
    }

    var channel: String { prefix + "hints" }
    var sharedKeys: [String] { [prefix + "lease", prefix + "nodes", prefix + "changes"] }
    func key(of app: CredentialID) -> String { "\(prefix)tok:\(app)" }
    func key(of list: HistoryList) -> String { "\(prefix)history:\(list.rawValue)" }

    // MARK: Commands

    func encode(_ command: StoreCommand) -> RedisCommand {
        switch command {
        case .tick(let tick):
            let me = ["\(tick.member.incarnation)", tick.member.name.rawValue, tick.member.address]
            let wishes = [
                flag(tick.isLeaving), flag(tick.takesReleased), text(tick.expired?.epoch), text(tick.expired?.beat),
                text(tick.highestEpoch), text(tick.cursor), text(Tick.pageSize),
            ]
            return script("tick", tick.reads.map(key), me + seals(of: tick.member) + wishes)

        case .release(let node):
            return script("release", [], [node.rawValue])

        case .begin(let begin):
            let seen = begin.expected
            let conditions = [text(seen?.version), text(seen?.call ?? 0), text(begin.holder), text(begin.epoch)]
            return write("begin", begin.credentialID, fields(of: begin.call), conditions, [flag(begin.isInDoubt)])

        case .store(let store):
            let app = store.credentialID
            return write("store", app, [text(store.callID)], fields(of: store.credential, app))

        case .finish(let finish):
            return write("finish", finish.credentialID, [text(finish.callID)])

        case .put(let put):
            let app = put.credentialID
            let failure = seal.seal(put.lastFailure, for: Purpose.failure(app, Record.version(holding: put.credential)))
            return write(
                "put",
                app,
                fields(of: put.credential, app),
                [failure, text(put.expectedVersion)],
                fields(of: put.placeholder),
                [flag(put.isInDoubt)]
            )
        }
    }

    func confirm(_ call: OpenCall, of app: CredentialID) -> RedisCommand {
        script("confirm", [key(of: app)], [text(call.id)])
    }

    func append(_ entry: [UInt8], to list: HistoryList) -> RedisCommand {
        let sealed = seal.seal(bytes: Data(entry), for: Purpose.history(list))
        return script("append", [key(of: list)], [sealed.base64EncodedString(), text(list.capacity)])
    }

    func history(_ list: HistoryList, limit: Int) -> RedisCommand {
        script("history", [key(of: list)], [text(min(limit, list.capacity))])
    }

    func compare(_ entries: ArraySlice<MirrorEntry>) -> RedisCommand {
        script("compare", entries.map(\.key), entries.flatMap { [$0.value, text($0.ttl)] })
    }

    private func script(_ name: String, _ ownKeys: [String], _ arguments: [String]) -> RedisCommand {
        let keys = sharedKeys + ownKeys
        return ["EVALSHA", Self.digest, text(keys.count)] + keys + [name, channel] + arguments
    }

    private func write(_ name: String, _ app: CredentialID, _ arguments: [String]...) -> RedisCommand {
        script(name, [key(of: app)], [app.description] + arguments.joined())
    }

    private func flag(_ isSet: Bool) -> String { isSet ? "1" : "0" }
    private func text(_ number: (some BinaryInteger)?) -> String { number?.description ?? "" }
    private func fields(of call: OpenCall) -> [String] { [text(call.id), text(call.window.milliseconds)] }

    private func fields(of credential: Credential?, _ app: CredentialID) -> [String] {
        let version = credential?.version ?? 0
        let sealed = seal.seal(credential, for: Purpose.token(app, version))
        return [text(version), sealed, credential?.fingerprint.rawValue ?? ""]
    }

    private func seals(of member: Member) -> [String] {
        lastSealed.withLock { last in
            if let last, last.member == member { return last.seals }
            let purposes = [Purpose.holder(text(member.incarnation)), Purpose.node(member.name.rawValue)]
            let seals = purposes.map { seal.seal(member, for: $0) }
            last = (member, seals)
            return seals
        }
    }

    // MARK: Replies

    /// What a script returned, without the time and the server's names that precede it.
    static func result(of reply: RedisReply) -> RedisReply { reply[3] }

    /// `connection` identifies the server if `INFO` does not.
    func decode(_ reply: RedisReply, for command: StoreCommand, connection: UInt64) throws(StoreError) -> StoreReply {
        let (runID, replicationID, result) = (reply[1].text, reply[2].text, Self.result(of: reply))
        let identity = [runID, replicationID, runID.isEmpty || replicationID.isEmpty ? text(connection) : ""]
        var decoded = StoreReply(
            server: UInt64(truncatingIfNeeded: identity.hashValue),
            time: Instant(try reply[0].milliseconds)
        )
        switch command {
        case .release:
            break
        case .begin, .store, .finish, .put:
            if let app = command.credentialID { decoded.records = [try record(result, of: app)] }
        case .tick(let tick):
            let (holder, sealedHolder) = (result[2].text, result[3].text)
            let (nodes, changes, records) = (result[4].elements, result[5].elements, result[7].elements)
            guard records.count == tick.reads.count else { throw .unexpectedReply }
            decoded.heartbeat = try Heartbeat(epoch: result[0].counter, beat: result[1].counter)
            decoded.isHeld = !holder.isEmpty
            decoded.holder = self.holder(holder, sealed: sealedHolder)
            decoded.members = try nodes.map(member).compactMap { $0 }.sorted { $0.member.name < $1.member.name }
            decoded.changes = changes.map { CredentialID(parsing: $0.text) }
            decoded.cursor = try result[6].counter
            for (app, fields) in zip(tick.reads, records) { decoded.records.append(try record(fields, of: app)) }
        }
        return decoded
    }

    func entries(in reply: RedisReply, of list: HistoryList) -> [[UInt8]] {
        Self.result(of: reply).elements.compactMap { Data(base64Encoded: $0.text) }
            .compactMap { seal.open(bytes: $0, for: Purpose.history(list)) }.map(Array.init)
    }

    /// The entries that the reply to `compare` does not confirm.
    func damaged(among entries: ArraySlice<MirrorEntry>, in reply: RedisReply) -> [MirrorEntry] {
        let marks = Self.result(of: reply).text.utf8
        guard marks.count == entries.count else { return Array(entries) }
        return zip(entries, marks).compactMap { entry, mark in mark == UInt8(ascii: "1") ? nil : entry }
    }

    func credential(_ sealed: String, of app: CredentialID, version: UInt64) -> Credential? {
        seal.open(sealed, for: Purpose.token(app, version))
    }

    func holder(_ holder: String, sealed: String) -> Member? { seal.open(sealed, for: Purpose.holder(holder)) }

    private func member(_ fields: RedisReply) throws(StoreError) -> SeenMember? {
        guard let member: Member = seal.open(fields[2].text, for: Purpose.node(fields[0].text)) else { return nil }
        return SeenMember(member, silence: try fields[1].milliseconds)
    }

    private func record(_ fields: RedisReply, of app: CredentialID) throws(StoreError) -> Record? {
        guard fields != .null else { return nil }
        var record = Record()
        record.version = try fields[0].counter
        record.credential = credential(fields[1].text, of: app, version: record.version)
        record.lastFailure = seal.open(fields[2].text, for: Purpose.failure(app, record.version))
        let call = try fields[3].integer(in: -(1 << 52)...(1 << 52))
        if call != 0 { record.call = OpenCall(id: call, window: try fields[4].milliseconds) }
        record.isInDoubt = fields[5] == .integer(1)
        return record
    }
}

/// What each sealed value is bound to.
private enum Purpose {
    static func token(_ app: CredentialID, _ version: UInt64) -> String { "token \(version) \(app)" }
    static func failure(_ app: CredentialID, _ version: UInt64) -> String { "trouble \(version) \(app)" }
    static func holder(_ incarnation: String) -> String { "holder \(incarnation)" }
    static func node(_ name: String) -> String { "node \(name)" }
    static func history(_ list: HistoryList) -> String { "history \(list.rawValue)" }
}

// The scripts keep within these bounds, but whatever answers at the address may not be running them.
extension RedisReply {
    fileprivate var counter: UInt64 {
        get throws(StoreError) { UInt64(try integer(in: 0...(1 << 53))) }
    }

    fileprivate var milliseconds: Duration {
        get throws(StoreError) { .milliseconds(try integer(in: 0...(1 << 42))) }
    }

    fileprivate func integer(in range: ClosedRange<Int64>) throws(StoreError) -> Int64 {
        guard case .integer(let value) = self, range.contains(value) else { throw .unexpectedReply }
        return value
    }
}

extension RedisConnection {
    /// Runs an `EVALSHA` from `Scripts`.
    ///
    /// If Redis has forgotten the script, nothing ran, so the source is sent.
    func evaluate(_ script: RedisCommand, before deadline: Deadline) async throws(StoreError) -> RedisReply {
        let reply = try await pipeline([script], before: deadline)[0]
        guard case .error(let line) = reply, line.hasPrefix("NOSCRIPT") else { return try reply.get() }
        return try await send(["EVAL", Scripts.source] + script.dropFirst(2), before: deadline)
    }
}
