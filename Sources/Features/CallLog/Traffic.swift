package import Alarms
import Basics
import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore
package import KeeperNode
import KeeperStore
package import Logging
package import Storage
import Threads

/// Records who called what: the call log, daily usage and budgets, where each key was used, and alarms about calls.
///
/// The server passes its records to the `recorder`. Once a second, `run` writes the records to the store and reads the
/// results of the other nodes' calls. Queries are served from the store, and cover the whole cluster.
package final class Traffic: Sendable {
    private static let period = Duration.seconds(1)
    private static let expiryPeriod = Duration.seconds(5)

    package let recorder: TrafficRecorder
    package let budgets = DailyBudgets()

    private let node: NodeName
    private let store: any TrafficStore
    private let keyring: Keyring
    private let budgetExchange: BudgetExchange
    private let callReader: CallReader
    private let usageReader: UsageReader
    private let logger: Logger

    /// Creates the service, which reads the saved budgets but writes nothing until `run` is called.
    ///
    /// If `logsCalls` is true, each call also gets a line in the log.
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

        let file = EncryptedFile("budgets", in: configuration.node.state, keyring: self.keyring)
        budgetExchange = BudgetExchange(budgets: budgets, file: file)
        budgetExchange.restore()
    }

    /// Writes records and checks for alarms until the task is cancelled, then flushes and closes the store.
    ///
    /// `isStoreWorking` returns whether the store works for the rest of the node. After each write, `reportKeyUses` is
    /// told whether the store has all of this node's key usage records.
    package func run(
        directory: CurrentDirectory,
        sections: StatusSections? = nil,
        isStoreWorking: () -> Bool = { true },
        reportKeyUses: (_ areSaved: Bool) -> Void = { _ in },
        alarms board: AlarmBoard? = nil
    ) async {
        async let background: Void = store.run()
        async let expiries: Void = watchExpiries(in: directory, alarms: board)
        async let sharing: Void = budgetExchange.run(directory: directory, sections: sections, alarms: board)
        async let importing: Void = importLegacyTallies(in: directory)
        var writer = TrafficWriter(store: store, keyring: keyring, recorder: recorder, logger: logger)
        var monitor = TrafficMonitor(node: node, store: store, keyring: keyring, usageReader: usageReader)
        while await Task.pause(untilNext: Self.period) {
            let calls = await writer.flush()
            reportKeyUses(writer.hasSavedKeyUses)
            let alarms = await monitor.alarms(
                adding: calls,
                ownUsage: writer.ledger.own,
                writeError: writer.lastError,
                isStoreWorking: isStoreWorking(),
                at: .now,
                isWeCom: { directory.value.app(id: $0.rawValue)?.tokenType == .wecom }
            )
            board?.set(alarms.own, shared: alarms.shared, from: "calls")
            await callReader.evictIfUnused()
            await usageReader.evictStale()
        }
        await writer.flush()
        await background
        await expiries
        await sharing
        await importing
        await store.close()
    }

    /// Retries until the store can be read.
    private func importLegacyTallies(in directory: CurrentDirectory) async {
        let tallies = LegacyTallies(store: store, keyring: keyring)
        repeat {
            let clients = directory.value.configuration.clients.withBudget.map(\.id)
            if let report = try? await tallies.take(of: clients, on: BeijingDay(of: .now)) {
                return budgets.merge(report, at: .now)
            }
        } while await Task.pause(for: Self.period)
    }

    private func watchExpiries(in directory: CurrentDirectory, alarms board: AlarmBoard?) async {
        var watch = ExpiryWatch()
        repeat {
            let now = Date.now.unixSeconds
            let clients = ExpiryWatch.expiring(among: directory.value.configuration.clients, at: now)
            let uses = try? await keyUses(ofKeys: clients.flatMap(\.keys).map(\.digest))
            board?.set(shared: watch.alarms(about: clients, keyUses: uses ?? [:], at: now), from: "client-expiry")
        } while await Task.pause(for: Self.expiryPeriod)
    }

    /// Re-encrypts the call log, the usage, and the records of where these clients' keys were used.
    ///
    /// `sweep` is nil on a single node.
    package func reencrypt(for clients: [Client], in sweep: RedisSweep?) async throws(StoreError) {
        try await KeyUseStore(store: store, keyring: keyring).reencrypt(clients.flatMap(\.keys).map(\.digest))
        try await (store as? SQLiteTrafficStore)?.reencrypt(with: keyring)

        guard let redis = store as? RedisTrafficStore, let sweep else { return }
        for log in TrafficLog.allCases {
            try await sweep.reencrypt(redis.key(of: log), with: keyring) { _ in log.context }
        }
        // A day expires `usageDays + 1` days after its last write.
        let today = BeijingDay(of: .now).number
        for number in (today - TrafficLimits.usageDays - 1)...today {
            try await sweep.reencrypt(redis.usageRowsKey(day: number), with: keyring) { id in
                UsageLabel.context(id: id, day: BeijingDay(number: number))
            }
        }
    }

    /// Returns the cluster's most recent calls.
    ///
    /// Calls from the last two seconds may be missing.
    package func recentCalls() async throws(StoreError) -> RecentCalls {
        try await callReader.read()
    }

    /// Returns the cluster's usage for a day.
    ///
    /// The result is empty if the day is outside the retention period.
    package func usage(on day: BeijingDay) async throws(StoreError) -> DayUsage {
        try await usageReader.read(day)
    }

    /// Says how far back the store's records are complete.
    ///
    /// Call this after reading them, so that it accounts for a loss in between.
    package func coverage() async throws(StoreError) -> TrafficCoverage {
        try await store.coverage()
    }

    /// Returns the addresses that recently used each key on any node, newest first.
    ///
    /// An unused key has no entry. A new address appears within two seconds, but the time for a known address may lag
    /// by ten seconds.
    package func keyUses(ofKeys digests: [[UInt8]]) async throws(StoreError) -> [[UInt8]: [ClientKeyUse]] {
        try await KeyUseStore(store: store, keyring: keyring).read(digests)
    }
}
