import KeeperCore
import RedisClient

// Replies from `scripts.lua`, parsed into named fields. `Scripts` decrypts the values.

/// The envelope that every script returns.
struct ScriptReply: Sendable {
    /// Redis's clock.
    let time: Instant
    /// Identifies the server, and changes whenever Redis may have lost writes.
    ///
    /// Values are comparable only within this process.
    let server: UInt64
    /// The script function's return value.
    let result: RedisReply

    init(_ reply: RedisReply, connectionID: UInt64) throws(RedisError) {
        var fields = FieldReader(reply)
        time = Instant(try fields.milliseconds())
        let runID = fields.text()
        let replicationID = fields.text()
        result = fields.next()

        // A restart changes the first id, and a failover or resharding changes the second. If `INFO` is denied both are
        // empty, so every new connection has to count as a different server.
        var hasher = Hasher()
        hasher.combine(runID)
        hasher.combine(replicationID)
        if runID.isEmpty || replicationID.isEmpty {
            hasher.combine(connectionID)
        }
        server = UInt64(truncatingIfNeeded: hasher.finalize())
    }
}

/// The result of the `tick` script.
struct TickResult {
    let leaseBeat: LeaseBeat
    /// The incarnation of the lease's holder, or an empty string if there is none.
    let holder: String
    let encryptedHolder: String
    let nodes: [StoredNode]
    let changes: [CredentialID]
    let cursor: UInt64
    /// One element for each record that the tick asked for.
    ///
    /// A missing record is null.
    let records: [RedisReply]

    init(_ result: RedisReply) throws(RedisError) {
        var fields = FieldReader(result)
        leaseBeat = try LeaseBeat(epoch: fields.counter(), beat: fields.counter())
        holder = fields.text()
        encryptedHolder = fields.text()
        nodes = try fields.list().map(StoredNode.init)
        changes = fields.list().map { CredentialID(parsing: $0.text) }
        cursor = try fields.counter()
        records = fields.list()
    }
}

/// An entry in the list of nodes.
struct StoredNode {
    let name: String
    /// The time since its last tick.
    let silence: Duration
    let encryptedMember: String
    let hasCrashed: Bool

    init(_ reply: RedisReply) throws(RedisError) {
        var fields = FieldReader(reply)
        name = fields.text()
        silence = try fields.milliseconds()
        encryptedMember = fields.text()
        hasCrashed = fields.flag()
    }
}

/// A record in the format of `recordReply` in `scripts.lua`.
struct StoredRecord {
    /// The call id of a record without an open call.
    ///
    /// An empty field would mean that there is no record at all.
    static let noCall: OpenCall.ID = 0

    let version: UInt64
    let encryptedCredential: String
    let encryptedFailure: String
    let call: OpenCall?
    let isInDoubt: Bool

    init(_ reply: RedisReply) throws(RedisError) {
        var fields = FieldReader(reply)
        version = try fields.counter()
        encryptedCredential = fields.text()
        encryptedFailure = fields.text()
        let callID = try fields.callID()
        let window = try fields.milliseconds()
        isInDoubt = fields.flag()

        call = callID == Self.noCall ? nil : OpenCall(id: callID, window: window)
    }
}

/// Reads the elements of an array in order.
///
/// The scripts keep their numbers within bounds, but the server may not really be running them. The bounds are checked
/// again here, so that no number can overflow in the core's arithmetic.
private struct FieldReader {
    /// Lua numbers are doubles, so integers are exact only up to this value.
    private static let maxCounter: Int64 = 1 << 53
    private static let maxCallID: Int64 = 1 << 52
    /// As a Unix time, this is the year 2109.
    private static let maxMilliseconds: Int64 = 1 << 42

    private var remaining: ArraySlice<RedisReply>

    init(_ array: RedisReply) {
        remaining = ArraySlice(array.elements)
    }

    mutating func next() -> RedisReply { remaining.popFirst() ?? .null }
    mutating func text() -> String { next().text }
    mutating func list() -> [RedisReply] { next().elements }
    mutating func flag() -> Bool { next() == .integer(1) }

    mutating func counter() throws(RedisError) -> UInt64 {
        UInt64(try integer(in: 0...Self.maxCounter))
    }

    mutating func callID() throws(RedisError) -> OpenCall.ID {
        try integer(in: -Self.maxCallID...Self.maxCallID)
    }

    mutating func milliseconds() throws(RedisError) -> Duration {
        .milliseconds(try integer(in: 0...Self.maxMilliseconds))
    }

    private mutating func integer(in bounds: ClosedRange<Int64>) throws(RedisError) -> Int64 {
        guard let value = next().integer, bounds.contains(value) else { throw .unexpectedReply }
        return value
    }
}
