import Alarms
import Basics
import FoundationEssentials
import KeeperCore
import Storage

/// Feeds the `TrafficWatch` with the calls of this node and, as far as the store has them, with those of the others.
struct TrafficMonitor {
    /// How long writes must have failed before the node takes it that the leader does not hear of its calls.
    private static let patience = Duration.seconds(30)
    /// How often the clients of a quota are looked up again.
    private static let clientsPeriod = Duration.seconds(5)

    private let node: NodeName
    private let usageReader: UsageReader
    private var tail: LogTail
    private var watch = TrafficWatch()
    /// Who has used up each quota that has an alarm.
    private var clients: [TrafficWatch.Quota: [FailedCalls.Share]] = [:]
    private var clientsFoundAt = ContinuousClock.now
    /// The last time at which the store did not answer the rest of the node either.
    private var lastStoreFailure: ContinuousClock.Instant?

    init(node: NodeName, store: any TrafficStore, keyring: Keyring, usageReader: UsageReader) {
        self.node = node
        self.usageReader = usageReader
        tail = LogTail(.summaries, store: store, keyring: keyring)
    }

    /// The current alarms.
    /// - Parameters:
    ///   - own: The summaries that this node has just tried to write.
    ///   - ownUsage: What this node has counted today.
    ///   - outage: Since when and why its writes fail, if they do.
    ///   - isStoreWorking: Whether the store answers the rest of the node.
    ///   - isWeCom: Whether an app is WeCom's, where errcodes have other meanings.
    mutating func alarms(
        adding own: [CallRecord],
        ownUsage: DayUsage,
        outage: TrafficWriter.Outage?,
        isStoreWorking: Bool,
        isWeCom: (AppID) -> Bool
    ) async -> AlarmBoard.Alarms {
        let isReadable = await readSummaries(isWeCom: isWeCom)
        // The watch skips these if the store has just returned them.
        watch.observe(own, at: .now, isWeCom: isWeCom)
        await findClientsIfDue(isStoreReadable: isReadable, own: ownUsage)

        let alarms = watch.alarms(at: .now) { [clients] in clients[$0, default: []] }
        // An outage of the whole store has an alarm already, so that time does not count.
        if !isStoreWorking {
            lastStoreFailure = .now
        }
        guard let outage else { return AlarmBoard.Alarms(shared: alarms) }
        let start = max(outage.start, lastStoreFailure ?? outage.start)
        guard .now - start >= Self.patience else { return AlarmBoard.Alarms(shared: alarms) }
        return AlarmBoard.Alarms(own: alarms + [.callsUnrecorded(node, outage.error)])
    }

    /// Returns false if the store does not answer.
    private mutating func readSummaries(isWeCom: (AppID) -> Bool) async -> Bool {
        for _ in 1...LogTail.maxSteps {
            guard let step = try? await tail.next() else { return false }
            watch.observe(step.calls, at: .now, isWeCom: isWeCom)
            guard step.hasMore else { break }
        }
        return true
    }

    /// Without the cluster's usage, the last that was known of it is better than this node's own.
    private mutating func findClientsIfDue(isStoreReadable: Bool, own: DayUsage) async {
        let quotas = watch.quotas
        clients = clients.filter { quotas.contains($0.key) }
        let hasNewQuota = clients.count < quotas.count
        let areOutdated = !quotas.isEmpty && .now - clientsFoundAt >= Self.clientsPeriod
        guard hasNewQuota || areOutdated else { return }
        clientsFoundAt = .now

        var ofCluster: [TrafficWatch.Quota: [FailedCalls.Share]] = [:]
        if isStoreReadable, let usage = try? await usageReader.read(BeijingDay(of: .now), isUrgent: hasNewQuota) {
            ofCluster = usage.heaviestClients(of: quotas)
        }
        let ofThisNode = own.heaviestClients(of: quotas)
        for quota in quotas {
            let fallback = clients[quota] ?? ofThisNode[quota, default: []]
            clients[quota] = ofCluster[quota] ?? fallback
        }
    }
}
