package import Alarms
package import KeeperConfiguration
package import KeeperCore
package import Logging
package import Storage
import Threads

/// Who called what: the call log, the daily usage, where each key was seen, and the alarms that follow from calls.
///
/// Requests only leave a note with the `recorder`. Once a second, `run` takes the notes to the store, and learns there
/// what became of the other nodes' calls. Questions are answered from the store, for the whole cluster.
package final class Traffic: Sendable {
    private static let period = Duration.seconds(1)

    package let recorder: TrafficRecorder

    private let node: NodeName
    private let store: any TrafficStore
    private let keyring: Keyring
    private let callReader: CallReader
    private let usageReader: UsageReader
    private let logger: Logger

    /// Prepares to record; nothing is written until `run`.
    /// - Parameter logsCalls: whether each call also gets a line in the log.
    package init(
        _ configuration: Configuration,
        store: any TrafficStore,
        keyring: Keyring,
        logsCalls: Bool,
        logger: Logger
    ) {
        self.store = store
        self.logger = logger
        node = configuration.node.id
        self.keyring = keyring.derived(for: "traffic \(configuration.clusterName)")
        recorder = TrafficRecorder(node: node, callLogger: logsCalls ? logger : nil)
        callReader = CallReader(store: store, keyring: self.keyring)
        usageReader = UsageReader(store: store, keyring: self.keyring)
    }

    /// Writes and watches until the task is cancelled; then writes what is left, and closes the store.
    /// - Parameter isStoreWorking: whether the store answers the rest of the node.
    package func run(
        directory: CurrentDirectory,
        isStoreWorking: () -> Bool = { true },
        alarms board: AlarmBoard = AlarmBoard()
    ) async {
        async let background: Void = store.run()
        var writer = TrafficWriter(store: store, keyring: keyring, recorder: recorder, logger: logger)
        var monitor = TrafficMonitor(node: node, store: store, keyring: keyring, usageReader: usageReader)
        while await Task.pause(for: Self.period) {
            let summaries = await writer.flush()
            let alarms = await monitor.alarms(
                adding: summaries,
                ownUsage: writer.ledger.own,
                outage: writer.outage,
                isStoreWorking: isStoreWorking(),
                isWeCom: { directory.value.app(id: $0.rawValue)?.tokenType == .wecom }
            )
            board.set(alarms, from: "calls")
            await callReader.forgetIfUnused()
            await usageReader.forgetWhatIsStale()
        }
        await writer.flush()
        await background
        await store.close()
    }

    /// The last calls of the cluster; those of the last two seconds may be missing.
    package func recentCalls() async throws(StoreError) -> RecentCalls {
        try await callReader.read()
    }

    /// The cluster's usage on a day; it is empty for a day that is not kept.
    package func usage(on day: BeijingDay) async throws(StoreError) -> DayUsage {
        try await usageReader.read(day)
    }

    /// Where in the cluster the keys with these digests were last used, newest first; a key that was not has no entry.
    ///
    /// A new address shows within two seconds, while the time of a known one may be ten seconds behind.
    package func keyUses(ofKeys digests: [[UInt8]]) async throws(StoreError) -> [[UInt8]: [KeyUse]] {
        try await KeyUseStore(store: store, keyring: keyring).read(digests)
    }
}
