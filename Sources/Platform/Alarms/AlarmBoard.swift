import Synchronization

/// The thread-safe collection where a node's components post their current alarms.
package final class AlarmBoard: Sendable {
    /// Alarms, divided by which node has to send them to the webhook.
    package struct Alarms: Sendable {
        /// Alarms that other nodes may not know about, which this node sends itself.
        package var own: [Alarm]
        /// Alarms that all nodes compute identically, which the leader sends.
        package var shared: [Alarm]

        package init(own: [Alarm] = [], shared: [Alarm] = []) {
            self.own = own
            self.shared = shared
        }
    }

    private let bySource = Mutex<[String: Alarms]>([:])

    package init() {}

    /// The alarms of all sources.
    package var all: Alarms {
        let sources = bySource.withLock { $0 }.sorted { $0.key < $1.key }.map(\.value)
        return Alarms(own: sources.flatMap(\.own), shared: sources.flatMap(\.shared))
    }

    /// Replaces the alarms of one source, which is responsible for limiting their number.
    package func set(_ alarms: Alarms, from source: String) {
        bySource.withLock { $0[source] = alarms }
    }

    /// Replaces the alarms of a source that has only alarms about this node.
    ///
    /// An empty list clears them.
    package func set(_ own: [Alarm], from source: String) {
        set(Alarms(own: own), from: source)
    }

    /// The current alarms of one source.
    package subscript(source: String) -> Alarms? {
        bySource.withLock { $0[source] }
    }
}
