import Basics
import KeeperCore
import RedisClient
import Storage
import Synchronization

/// Encrypts the arguments for `scripts.lua` and decrypts its results.
///
/// Arguments are listed in the same order as the corresponding Lua function's parameters. In the longer lists, a
/// comment names each parameter.
final class Scripts: Sendable {
    /// A node's description, encrypted for each of the two places where a tick writes it.
    private struct EncryptedMember {
        let status: NodeStatus
        let forLease: String
        let forNodeList: String
    }

    private enum StatusPlace: Hashable {
        case lease
        case nodeList(name: String)
    }

    /// The maximum number of keys per `compare`.
    ///
    /// A full batch blocks Redis for about a millisecond.
    static let maxComparedKeys = 200

    let keys: RedisKeys

    private let keyring: Keyring
    private let credentials: DecryptionCache<CredentialID, Credential>
    private let statuses: DecryptionCache<StatusPlace, NodeStatus>
    /// Ticks reuse their ciphertexts, because a key is only good for about four billion random nonces.
    private let lastEncryptedMember = Mutex<EncryptedMember?>(nil)

    /// `scratch` is appended to the key prefix, for trial runs that must not touch the cluster's real keys.
    init(cluster: String, keyring: Keyring, scratch: String = "") {
        keys = RedisKeys(prefix: "wxkeeper:{\(cluster)}:\(scratch)")
        self.keyring = keyring.derived(for: "store \(cluster) \(scratch)")
        credentials = DecryptionCache(keyring: self.keyring)
        statuses = DecryptionCache(keyring: self.keyring)
    }

    // MARK: The protocol's commands

    func call(for command: StoreCommand) -> ScriptCall {
        switch command {
        case .tick(let tick):
            script("tick", keys: tick.reads.map(keys.record), arguments: arguments(of: tick))
        case .release(let node):
            script("release", keys: [], arguments: [node.rawValue])
        case .begin(let begin):
            script("begin", writing: begin.credentialID, arguments: arguments(of: begin))
        case .store(let store):
            script("store", writing: store.credentialID, arguments: arguments(of: store))
        case .finish(let finish):
            script("finish", writing: finish.credentialID, arguments: [number(finish.callID)])
        case .put(let put):
            script("put", writing: put.credentialID, arguments: arguments(of: put))
        }
    }

    private func arguments(of tick: Tick) -> [String] {
        let encrypted = encrypt(tick.status)
        return [
            number(tick.status.incarnation),  // incarnation
            tick.status.name.rawValue,  // node
            tick.status.address,  // address
            encrypted.forLease,  // encryptedHolder
            encrypted.forNodeList,  // encryptedMember
            flag(tick.isLeaving),  // isLeaving
            flag(tick.releasesLease),  // releasesLease
            number(tick.expired?.epoch),  // expiredEpoch
            number(tick.expired?.beat),  // expiredBeat
            number(tick.highestEpoch),  // highestEpoch
            number(tick.cursor),  // cursor
            number(Tick.pageSize),  // pageSize
        ]
    }

    private func arguments(of begin: StoreCommand.Begin) -> [String] {
        [
            number(begin.call.id),  // callID
            number(begin.call.window.milliseconds),  // window
            number(begin.expected?.version),  // expectedVersion
            number(begin.expected?.call ?? StoredRecord.noCall),  // expectedCall
            number(begin.holder),  // holder
            number(begin.epoch),  // epoch
            flag(begin.isInDoubt),  // isInDoubt
        ]
    }

    private func arguments(of store: StoreCommand.Store) -> [String] {
        let version = Record.version(holding: store.credential)
        let context = Context.credential(store.credentialID, version: version)
        return [
            number(store.callID),  // callID
            number(version),  // version
            keyring.encryptJSON(store.credential, context: context),  // credential
            store.credential.fingerprint.rawValue,  // fingerprint
        ]
    }

    private func arguments(of put: StoreCommand.Put) -> [String] {
        let version = Record.version(holding: put.credential)
        let credentialContext = Context.credential(put.credentialID, version: version)
        let failureContext = Context.failure(put.credentialID, version: version)
        return [
            number(version),  // version
            keyring.encryptJSON(put.credential, context: credentialContext),  // credential
            put.credential?.fingerprint.rawValue ?? "",  // fingerprint
            keyring.encryptJSON(put.lastFailure, context: failureContext),  // lastFailure
            number(put.expectedVersion),  // expectedVersion
            number(put.placeholder.id),  // placeholderID
            number(put.placeholder.window.milliseconds),  // window
            flag(put.isInDoubt),  // isInDoubt
        ]
    }

    private func encrypt(_ member: NodeStatus) -> EncryptedMember {
        lastEncryptedMember.withLock { last in
            if let last, last.status == member { return last }

            let encrypted = EncryptedMember(
                status: member,
                forLease: keyring.encryptJSON(member, context: Context.holder(number(member.incarnation))),
                forNodeList: keyring.encryptJSON(member, context: Context.node(member.name.rawValue))
            )
            last = encrypted
            return encrypted
        }
    }

    // MARK: The protocol's replies

    /// Decodes and decrypts the reply to a command.
    ///
    /// A value that cannot be decrypted is treated as missing.
    ///
    /// - Throws: `unexpectedReply` if no script could have produced this reply.
    func decode(_ scriptReply: ScriptReply, for command: StoreCommand) throws(RedisError) -> StoreReply {
        var reply = StoreReply(server: scriptReply.server, time: scriptReply.time)
        if case .tick(let tick) = command {
            try fill(&reply, from: TickResult(scriptReply.result), of: tick)
        } else if let writtenID = command.credentialID {
            reply.records = [try record(in: scriptReply.result, of: writtenID)]
        }
        return reply
    }

    func decryptHolder(_ encrypted: String, incarnation: String) -> NodeStatus? {
        statuses.decrypt(encrypted, context: Context.holder(incarnation), from: .lease)
    }

    func decryptCredential(_ encrypted: String, of id: CredentialID, version: UInt64) -> Credential? {
        credentials.decrypt(encrypted, context: Context.credential(id, version: version), from: id)
    }

    private func fill(_ reply: inout StoreReply, from result: TickResult, of tick: Tick) throws(RedisError) {
        reply.leaseBeat = result.leaseBeat
        reply.isHeld = !result.holder.isEmpty
        reply.holder = decryptHolder(result.encryptedHolder, incarnation: result.holder)
        reply.members = result.nodes.compactMap(decryptNode).sorted { $0.status.name < $1.status.name }
        let knownNames = Set(reply.members.map(\.status.name) + [tick.status.name])
        reply.hasForeignMembers = result.nodes.contains {
            $0.silence <= Schedule.missingAfter && !knownNames.contains(NodeName($0.name))
        }
        reply.changes = result.changes
        reply.cursor = result.cursor

        guard result.records.count == tick.reads.count else { throw .unexpectedReply }
        for (id, fields) in zip(tick.reads, result.records) {
            reply.records.append(try record(in: fields, of: id))
        }
    }

    private func decryptNode(_ node: StoredNode) -> SeenMember? {
        let context = Context.node(node.name)
        let status = statuses.decrypt(node.encryptedMember, context: context, from: .nodeList(name: node.name))
        return status.map { SeenMember($0, silence: node.silence, hasCrashed: node.hasCrashed) }
    }

    private func record(in fields: RedisReply, of id: CredentialID) throws(RedisError) -> Record? {
        guard fields != .null else { return nil }
        let stored = try StoredRecord(fields)

        var record = Record()
        record.version = stored.version
        record.credential = decryptCredential(stored.encryptedCredential, of: id, version: stored.version)
        record.lastFailure = keyring.decryptJSON(
            stored.encryptedFailure,
            context: Context.failure(id, version: stored.version)
        )
        record.call = stored.call
        record.isInDoubt = stored.isInDoubt
        return record
    }

    // MARK: Outside the protocol

    func confirm(_ begin: StoreCommand.Begin) -> ScriptCall {
        script("confirm", keys: [keys.record(begin.credentialID)], arguments: [number(begin.call.id)])
    }

    func info(sections: [String]) -> ScriptCall {
        script("info", keys: [], arguments: sections)
    }

    func append(_ entry: [UInt8], to list: HistoryList) -> ScriptCall {
        let encrypted = keyring.encryptToBase64(entry, context: Context.history(list))
        return script("append", keys: [keys.history(list)], arguments: [encrypted, number(list.capacity)])
    }

    func history(_ list: HistoryList, limit: Int) -> ScriptCall {
        script("history", keys: [keys.history(list)], arguments: [number(min(limit, list.capacity))])
    }

    /// Decrypts the entries in a `history` reply, skipping any that fail.
    func entries(in reply: ScriptReply, of list: HistoryList) -> [[UInt8]] {
        reply.result.elements.compactMap { keyring.decrypt(base64: $0.text, context: Context.history(list)) }
    }

    func listNodes() -> ScriptCall {
        script("listNodes", keys: [], arguments: [])
    }

    /// Decrypts a `listNodes` reply, skipping any entries that fail.
    func members(in reply: ScriptReply) throws(RedisError) -> [SeenMember] {
        try reply.result.elements.map(StoredNode.init).compactMap(decryptNode)
    }

    func markCrashed(_ node: NodeName) -> ScriptCall {
        script("markCrashed", keys: [], arguments: [node.rawValue])
    }

    func deleteHeartbeat(of node: NodeName) -> ScriptCall {
        script("deleteHeartbeat", keys: [], arguments: [node.rawValue])
    }

    func readRoster() -> ScriptCall {
        script("readRoster", keys: [keys.roster], arguments: [])
    }

    func replaceRoster(marked mark: String, with encrypted: String) -> ScriptCall {
        script("replaceRoster", keys: [keys.roster], arguments: [mark, encrypted])
    }

    func readRegistry(after position: RegistryLog.Position) -> ScriptCall {
        script("readRegistry", keys: [keys.registry], arguments: [number(position.length), position.mark])
    }

    func appendToRegistry(_ records: [String], at position: RegistryLog.Position, isReplacing: Bool) -> ScriptCall {
        let arguments = [number(position.length), position.mark, flag(isReplacing)] + records
        return script("appendToRegistry", keys: [keys.registry], arguments: arguments)
    }

    func compare(_ entries: [MirrorEntry]) -> ScriptCall {
        let expected = entries.flatMap { [$0.value, number($0.ttlMilliseconds), $0.app.rawValue] }
        return script("compare", keys: [keys.mirrors] + entries.map(\.key), arguments: expected)
    }

    func listMirrors(from cursor: String) -> ScriptCall {
        script("listMirrors", keys: [keys.mirrors], arguments: [cursor])
    }

    func withdrawMirror(_ key: String, of app: AppID) -> ScriptCall {
        script("withdrawMirror", keys: [keys.mirrors, key], arguments: [app.rawValue])
    }

    /// Returns the entries that `compare` did not report as up to date.
    ///
    /// The reply has one digit per entry, which is 1 if the entry is up to date.
    func staleEntries(among entries: [MirrorEntry], in reply: ScriptReply) -> [MirrorEntry] {
        let digits = reply.result.text.utf8
        guard digits.count == entries.count else { return entries }

        var stale: [MirrorEntry] = []
        for (entry, digit) in zip(entries, digits) where digit != UInt8(ascii: "1") {
            stale.append(entry)
        }
        return stale
    }

    // MARK: Rotating the secret

    /// Re-encrypts the records, the list of nodes and the history.
    ///
    /// Every tick rewrites the lease anyway.
    func reencrypt(_ ids: [CredentialID], in sweep: RedisSweep) async throws(StoreError) {
        // Only the list of changes still names the records of removed apps.
        let changedIDs = try await sweep.entries(of: keys.changes).map { CredentialID(parsing: $0.value) }
        for id in Set(ids + changedIDs) {
            let fields = try await sweep.entries(of: keys.record(id))
            let version = fields.first { $0.name == "version" }.flatMap { UInt64($0.value) } ?? Record.emptyVersion
            try await sweep.reencrypt(fields, of: keys.record(id), with: keyring) { field in
                field == "token" ? Context.credential(id, version: version) : Context.failure(id, version: version)
            }
        }
        try await sweep.reencrypt(keys.nodes, with: keyring, context: Context.node)
        for list in HistoryList.allCases {
            try await sweep.reencrypt(keys.history(list), with: keyring) { _ in Context.history(list) }
        }
    }

    // MARK: Arguments

    /// Adds the keys and arguments that every script gets first.
    private func script(_ name: String, keys ownKeys: [String], arguments: [String]) -> ScriptCall {
        ScriptCall(probeKey: keys.probe, keys: keys.shared + ownKeys, arguments: [name, keys.hintChannel] + arguments)
    }

    /// Builds a call that writes a record, passing the record's key and its id for the list of changes.
    private func script(_ name: String, writing id: CredentialID, arguments: [String]) -> ScriptCall {
        script(name, keys: [keys.record(id)], arguments: [id.description] + arguments)
    }

    private func flag(_ isSet: Bool) -> String {
        isSet ? "1" : "0"
    }

    /// Redis arguments cannot be null, so nil becomes the empty string.
    private func number(_ value: (some BinaryInteger)?) -> String {
        value?.description ?? ""
    }
}

/// The context that each encrypted value is bound to.
///
/// These strings are part of the stored format. If one changes, existing values in Redis can no longer be decrypted.
private enum Context {
    static func credential(_ id: CredentialID, version: UInt64) -> String { "token \(version) \(id)" }
    static func failure(_ id: CredentialID, version: UInt64) -> String { "failure \(version) \(id)" }
    static func holder(_ incarnation: String) -> String { "holder \(incarnation)" }
    static func node(_ name: String) -> String { "node \(name)" }
    static func history(_ list: HistoryList) -> String { "history \(list.rawValue)" }
}
