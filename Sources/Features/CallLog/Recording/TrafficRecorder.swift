package import Basics
package import FoundationEssentials
import KeeperCore
import Logging
import Synchronization

/// Records requests in memory until the `TrafficWriter` collects them.
///
/// This is the only part of the module on the request path. It costs a short lock and a dictionary update, with no
/// encoding or encryption.
package final class TrafficRecorder: Sendable {
    /// Everything recorded since the last `take`.
    struct Buffer {
        var succeeded: [CallRecord] = []
        var failed: [CallRecord] = []
        var usage: [BeijingDay.Hour: [UsageKey: UsageCounts]] = [:]
        var keyUses: [[UInt8]: [KeyUse]] = [:]
    }

    /// How much data the store has not acknowledged, because it was unavailable or full.
    package struct Losses: Sendable {
        /// Call log entries.
        package var calls = 0
        /// Calls and reads that may be missing from the usage.
        package var usage = 0
    }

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
    private let recentKeyUses = Mutex(RecentKeyUses())

    /// Creates a recorder.
    ///
    /// If `callLogger` is set, each call is also logged to it.
    init(node: NodeName, callLogger: Logger?) {
        self.node = node.rawValue
        self.callLogger = callLogger
    }

    package var losses: Losses { currentLosses.withLock { $0 } }

    /// Counts a request that the node served itself.
    ///
    /// These requests do not appear in the call log.
    package func recordRead(_ key: UsageKey, hasFailed: Bool, at now: Date = .now) {
        let counts = UsageCounts(calls: 1, failed: hasFailed ? 1 : 0, reads: 1)
        buffer.withLock { Self.add(counts, to: key, in: &$0.usage[BeijingDay.Hour(of: now), default: [:]]) }
    }

    /// Counts a gateway call on this node, and adds it to the call log if `isLogged` is true.
    package func recordCall(_ call: CallRecord, isLogged: Bool = true) {
        var call = call
        call.node = node
        let key = UsageKey(client: call.client, app: call.app, path: call.path)
        let counts = UsageCounts(calls: 1, failed: call.hasFailed ? 1 : 0)
        buffer.withLock { buffer in
            Self.add(counts, to: key, in: &buffer.usage[BeijingDay.Hour(of: call.at), default: [:]])
            guard isLogged else { return }
            if call.hasFailed {
                Self.append(call, to: &buffer.failed)
            } else {
                Self.append(call, to: &buffer.succeeded)
            }
        }
        callLogger?.notice("call", metadata: call.metadata)
    }

    /// Records the address from which a key was used.
    /// - Parameter address: Resolves the caller's address from `peer` and `forwardedFor`. It is rarely called.
    package func recordUse(ofKey digest: [UInt8], peer: IPAddress, forwardedFor: String?, address: () -> IPAddress) {
        let isNew = recentKeyUses.withLock { $0.insert(key: digest, peer: peer, forwardedFor: forwardedFor) }
        guard isNew else { return }
        let keyUse = KeyUse(address: address(), at: .now)
        buffer.withLock { buffer in
            buffer.keyUses[digest] = KeyUse.latest(of: [keyUse] + buffer.keyUses[digest, default: []])
        }
    }

    func take() -> Buffer {
        recentKeyUses.withLock { $0.resetIfDue(at: .now) }
        return buffer.withLock { buffer in
            let taken = buffer
            buffer = Buffer()
            return taken
        }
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
            "errcode": String(errcode), "rid": rid, "ms": String(milliseconds), "error": error,
        ]
        return fields.compactMapValues { $0.map(Logger.MetadataValue.string) }
    }
}
