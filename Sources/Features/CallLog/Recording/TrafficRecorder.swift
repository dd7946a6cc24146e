import Alarms
import Basics
package import FoundationEssentials
package import HTTPServer
import KeeperCore
import Logging
import Synchronization

/// Turns request records into usage counts, call log entries and key uses, for the `TrafficWriter` to collect.
package final class TrafficRecorder: Sendable {
    /// Everything recorded since the last `take`.
    struct Buffer {
        var succeeded: [CallRecord] = []
        var failed: [CallRecord] = []
        var usage: [BeijingDay.Hour: [UsageKey: UsageCounts]] = [:]
        var keyUses: [[UInt8]: [ClientKeyUse]] = [:]
    }

    /// How much data the store has not acknowledged, because it was unavailable or full.
    package struct Losses: Sendable {
        /// Call log entries.
        package var calls = 0
        /// Calls and reads that may be missing from the usage.
        package var usage = 0
    }

    private struct KeyOrigin: Hashable {
        let digest: [UInt8]
        let address: IPAddress
    }

    /// How often a key's use from the same address is written.
    private static let keyUseInterval = Duration.seconds(10)
    private static let maxKeyOrigins = 5000

    /// The maximum number of distinct rows to buffer, far more than a node normally sees in a second.
    ///
    /// Further requests are counted in their client's overflow row.
    private static let maxUsageKeys = 20_000
    /// The number of old calls to drop when the buffer is full.
    ///
    /// The log would evict them anyway.
    private static let evictionBatchSize = 1000

    let currentLosses = Mutex(Losses())

    private let node: String
    private let callLogger: Logger?
    private let buffer = Mutex(Buffer())
    private let recentKeyUses = Mutex<[KeyOrigin: ContinuousClock.Instant]>([:])

    /// Creates a recorder.
    ///
    /// If `callLogger` is set, each call is also logged to it.
    init(node: NodeName, callLogger: Logger?) {
        self.node = node.rawValue
        self.callLogger = callLogger
    }

    package var losses: Losses { currentLosses.withLock { $0 } }

    /// Records `count` identical requests.
    package func add(_ request: RequestRecord, count: Int) {
        if let digest = request.keyDigest {
            recordUse(ofKey: digest, from: request.address)
        }

        // A ticket read that uses the app's real token has an app but no client.
        let isIdentified = request.client != nil || request.app != nil
        if let call = CallRecord(request) {
            recordCall(call, isListed: request.call?.isListed == true, isRead: request.kind == .ticket)
        } else if isIdentified, [.token, .ticket, .report].contains(request.kind) {
            let key = UsageKey(client: request.client ?? "", app: request.app?.rawValue ?? "", path: request.path)
            recordRead(key, hasFailed: request.error != nil, count: count)
        }
    }

    /// Counts a request that the node served itself.
    ///
    /// These requests do not appear in the call log.
    package func recordRead(_ key: UsageKey, hasFailed: Bool, count: Int = 1, at now: Date = .now) {
        let counts = UsageCounts(calls: count, failed: hasFailed ? count : 0, reads: count)
        buffer.withLock { Self.add(counts, to: key, in: &$0.usage[BeijingDay.Hour(of: now), default: [:]]) }
    }

    /// Counts a gateway call on this node, and adds it to the call log if `isListed` is true.
    ///
    /// `isRead` is for a failed request for a ticket, which the node answers by itself.
    package func recordCall(_ call: CallRecord, isListed: Bool = true, isRead: Bool = false) {
        var call = call
        call.node = node
        let key = UsageKey(client: call.client, app: call.app, path: call.path)
        var counts = UsageCounts(calls: 1, failed: call.hasFailed ? 1 : 0)
        counts.reads = isRead ? 1 : 0
        buffer.withLock { buffer in
            Self.add(counts, to: key, in: &buffer.usage[BeijingDay.Hour(of: call.at), default: [:]])
            guard isListed else { return }
            if call.hasFailed {
                Self.append(call, to: &buffer.failed)
            } else {
                Self.append(call, to: &buffer.succeeded)
            }
        }
        callLogger?.notice("call", metadata: call.metadata)
    }

    func recordUse(ofKey digest: [UInt8], from address: IPAddress) {
        let origin = KeyOrigin(digest: digest, address: address)
        let isNew = recentKeyUses.withLock { recent in
            guard recent[origin] == nil else { return false }
            if recent.count < Self.maxKeyOrigins {
                recent[origin] = .now
            }
            return true
        }
        guard isNew else { return }

        let keyUse = ClientKeyUse(address: address, at: .now)
        buffer.withLock { buffer in
            buffer.keyUses[digest] = ClientKeyUse.latest(of: [keyUse] + buffer.keyUses[digest, default: []])
        }
    }

    func take() -> Buffer {
        let cutoff = ContinuousClock.now - Self.keyUseInterval
        recentKeyUses.withLock { recent in recent = recent.filter { $0.value > cutoff } }
        return buffer.withLock { exchange(&$0, with: Buffer()) }
    }

    private static func add(_ counts: UsageCounts, to key: UsageKey, in usage: inout [UsageKey: UsageCounts]) {
        let hasRoom = usage.count < maxUsageKeys || usage[key] != nil
        usage[hasRoom ? key : key.overflow, default: UsageCounts()] += counts
    }

    private static func append(_ call: CallRecord, to log: inout [CallRecord]) {
        if log.count >= TrafficLog.capacity + evictionBatchSize {
            log.removeFirst(evictionBatchSize)
        }
        log.append(call)
    }
}

extension CallRecord {
    fileprivate var metadata: Logger.Metadata {
        let fields: [String: String?] = [
            "code": "call", "client": client, "app.id": app, "path": path, "status": String(status),
            "errcode": String(errcode), "rid": rid, "ms": String(milliseconds), "error": error, "address": address,
        ]
        return fields.compactMapValues { $0.map(Logger.MetadataValue.string) }
    }
}
