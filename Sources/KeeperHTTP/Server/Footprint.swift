internal import KeeperCore
internal import Synchronization

/// What becomes known of a request while it is answered, for the audit.
final class Footprint: Sendable {
    struct Known {
        var record: AuditRecord
        /// Whether more is asked than to read or to look: the audit is told of it in any case.
        var isDeed = false
        /// Whether the caller is refused for the first time of late.
        var isFirstRefusal = false
    }

    /// From where the request comes.
    let address: NetworkAddress
    private let state: Mutex<Known>

    /// That of a request for `path`, which has come to `node`.
    init(of path: String, from address: NetworkAddress, to node: NodeName) {
        self.address = address
        var record = AuditRecord(path, .begun)
        record.address = "\(address)"
        record.request = TraceID(node: node, number: .random(in: 0...UInt64.max))
        state = Mutex(Known(record: record))
    }

    /// What is known so far.
    var known: Known { state.withLock { $0 } }

    /// Something becomes known.
    func note(_ change: (inout Known) -> Void) { state.withLock { change(&$0) } }

    /// The app is known, and one of ours.
    func concerns(_ app: AppID) { note { $0.record.app = app } }
}
