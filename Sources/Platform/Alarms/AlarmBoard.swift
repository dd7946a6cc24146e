import Synchronization

/// The thread-safe collection where a node's components post their current alarms.
package final class AlarmBoard: Sendable {
    /// Alarms, grouped by the node responsible for sending them to the webhook.
    package struct Alarms: Sendable {
        /// Alarms that other nodes may not know about.
        ///
        /// This node sends them itself.
        package var own: [Alarm]
        /// Alarms that all nodes compute identically.
        ///
        /// Only the leader sends them.
        package var shared: [Alarm]

        package init(own: [Alarm] = [], shared: [Alarm] = []) {
            self.own = own
            self.shared = shared
        }
    }

    private let bySource = Mutex<[String: Alarms]>([:])

    package init() {}

    /// The alarms from all sources.
    package var all: Alarms {
        let sources = bySource.withLock { $0 }.sorted { $0.key < $1.key }.map(\.value)
        return Alarms(own: sources.flatMap(\.own), shared: sources.flatMap(\.shared))
    }

    /// Replaces a source's alarms.
    ///
    /// The board is unbounded, so each source must limit its own alarms.
    package func set(_ alarms: Alarms, from source: String) {
        bySource.withLock { $0[source] = alarms }
    }

    /// Replaces a source's alarms with node-local ones.
    ///
    /// An empty list clears them.
    package func set(_ own: [Alarm], from source: String) {
        set(Alarms(own: own), from: source)
    }

    /// The current alarms from one source.
    package subscript(source: String) -> Alarms? {
        bySource.withLock { $0[source] }
    }
}
