package import Basics
package import FoundationEssentials
import KeeperCore
import KeeperStore
import Logging
import Synchronization

/// Takes note of requests in memory, until the `TrafficWriter` fetches the notes.
///
/// This is all of the traffic that a request touches: a short lock and a dictionary, and no encoding or sealing.
package final class TrafficRecorder: Sendable {
    /// What has happened since the last `take`.
    struct Notes {
        var succeeded: [CallRecord] = []
        var failed: [CallRecord] = []
        /// Failures that count for the alarms only.
        var unlogged: [CallRecord] = []
        var usage: [BeijingDay.Hour: [UsageKey: UsageCounts]] = [:]
        var sightings: [[UInt8]: [Sighting]] = [:]
    }

    /// How much the store has not confirmed, because it was away or had no room.
    package struct Losses: Sendable {
        /// Entries of the call log.
        package var calls = 0
        /// Calls and reads that the usage may lack.
        package var usage = 0
    }

    /// More different rows than a node can be asked for in a second; further ones count as their client's remainder.
    private static let maxUsageKeys = 20_000
    /// The log would push older calls out anyway; they are dropped this many at a time.
    private static let spareCalls = 1000

    let currentLosses = Mutex(Losses())

    private let node: String
    private let callLogger: Logger?
    private let notes = Mutex(Notes())
    private let visits = Mutex(RecentVisits())

    /// - Parameter callLogger: gets a line for each call.
    init(node: NodeName, callLogger: Logger?) {
        self.node = node.rawValue
        self.callLogger = callLogger
    }

    package var losses: Losses { currentLosses.withLock { $0 } }

    /// Counts a request that the node has answered by itself; it is not in the call log.
    package func noteRead(_ key: UsageKey, hasFailed: Bool, at now: Date = .now) {
        let counts = UsageCounts(calls: 1, failed: hasFailed ? 1 : 0, reads: 1)
        notes.withLock { Self.add(counts, to: key, in: &$0.usage[BeijingDay.Hour(of: now), default: [:]]) }
    }

    /// Counts a call of this node, and puts it into the call log if it `isLogged`.
    package func noteCall(_ call: CallRecord, isLogged: Bool = true) {
        var call = call
        call.node = node
        let key = UsageKey(client: call.client, app: call.app, path: call.path)
        let counts = UsageCounts(calls: 1, failed: call.hasFailed ? 1 : 0)
        notes.withLock { notes in
            Self.add(counts, to: key, in: &notes.usage[BeijingDay.Hour(of: call.at), default: [:]])
            if !isLogged {
                Self.append(call, to: &notes.unlogged)
            } else if call.hasFailed {
                Self.append(call, to: &notes.failed)
            } else {
                Self.append(call, to: &notes.succeeded)
            }
        }
        callLogger?.notice("call", metadata: call.metadata)
    }

    /// Notes where a key is used.
    /// - Parameter address: works the caller's address out from `peer` and `forwardedFor`; it is rarely needed.
    package func noteUse(ofKey digest: [UInt8], peer: IPAddress, forwardedFor: String?, address: () -> IPAddress) {
        let isNew = visits.withLock { $0.note(key: digest, peer: peer, forwardedFor: forwardedFor) }
        guard isNew else { return }
        let sighting = Sighting(address: address(), at: .now)
        notes.withLock { notes in
            notes.sightings[digest] = Sighting.latest(of: [sighting] + notes.sightings[digest, default: []])
        }
    }

    func take() -> Notes {
        visits.withLock { $0.forgetIfDue(at: .now) }
        return notes.withLock { notes in
            let taken = notes
            notes = Notes()
            return taken
        }
    }

    private static func add(_ counts: UsageCounts, to key: UsageKey, in usage: inout [UsageKey: UsageCounts]) {
        let hasRoom = usage.count < maxUsageKeys || usage[key] != nil
        usage[hasRoom ? key : key.overflow, default: UsageCounts()] += counts
    }

    private static func append(_ call: CallRecord, to log: inout [CallRecord]) {
        if log.count >= TrafficLog.capacity + spareCalls {
            log.removeFirst(spareCalls)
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
