import KeeperCore
import KeeperStore

/// Keeps a registry in sync with the `RegistryLog` by merging the log's entries and writing back any missing ones.
struct LogFollower: Sendable {
    /// How long a node must follow the log before it can make a change.
    ///
    /// A node that has just started may have missed a change that Redis has since lost. Every node that has the change
    /// writes it back within `Registrar.pollPeriod`, and is listed as alive again within a tick.
    private static let settlingTime = Duration.milliseconds(750)
    /// After a longer pause, a node may have missed a change, just as if it had been down.
    private static let maxPause = Duration.seconds(2)
    /// How often to reread the whole list.
    ///
    /// Reading only the new records would not detect corruption in older ones.
    private static let sweepPeriod = Duration.seconds(60)
    /// The log is compacted when it has more than `2 * entries + maxSurplus` records.
    private static let maxSurplus = 1000
    private static let maxBatchCount = 200
    private static let maxBatchBytes = 1 << 20
    /// Bounds a synchronization that is repeatedly disrupted by changes to the log.
    private static let timeout = Duration.seconds(20)

    private let log: RegistryLog
    private var position = RegistryLog.Position.start
    /// The entries whose latest version is not in the log up to `position`.
    private var missingFromLog: Set<RegistryEntry.Name> = []
    /// The number of valid records up to `position`, including superseded ones.
    private var recordCount = 0

    /// When the last successful synchronization ended.
    private var lastSuccess: ContinuousClock.Instant?
    /// The start of the current period without interruptions or data loss.
    private var stableSince: ContinuousClock.Instant?
    private var nextSweep = ContinuousClock.now + sweepPeriod

    init(_ log: RegistryLog) {
        self.log = log
    }

    /// Whether we can assume that the registry has every change that any node has confirmed.
    var isSettled: Bool {
        guard let stableSince else { return false }
        return stableSince.duration(to: .now) >= Self.settlingTime
    }

    // MARK: Reading

    /// Merges the new records, and adds the names of the entries that they changed to `changed`.
    mutating func pull(into registry: inout Registry, changed: inout Set<RegistryEntry.Name>) async throws(StoreError) {
        let deadline = ContinuousClock.now + Self.timeout
        if let lastSuccess, lastSuccess.duration(to: .now) > Self.maxPause {
            stableSince = nil
        }
        if .now >= nextSweep {
            nextSweep = .now + Self.sweepPeriod
            position = .start
        }

        // When rereading the whole list, most records are entries that we have, and need not be decoded again.
        var knownEntries: [[UInt8]: RegistryEntry] = [:]
        var hasMore = true
        while hasMore {
            guard .now < deadline else { throw .timedOut }
            let page = try await log.read(after: position)
            if page.isFromStart {
                startOver(with: registry)
                knownEntries = Dictionary(uniqueKeysWithValues: registry.entries.values.map { ($0.json, $0) })
            }

            for json in page.records {
                guard let entry = knownEntries[json] ?? RegistryEntry(json: json) else { continue }
                merge(entry, into: &registry, changed: &changed)
            }
            position = page.end
            hasMore = page.hasMore
        }
    }

    private mutating func startOver(with registry: Registry) {
        let hasLostData = position != .start
        if hasLostData {
            stableSince = nil
        }
        missingFromLog = Set(registry.entries.keys)
        recordCount = 0
    }

    private mutating func merge(
        _ entry: RegistryEntry,
        into registry: inout Registry,
        changed: inout Set<RegistryEntry.Name>
    ) {
        let name = entry.header.name
        recordCount += 1
        if registry.merge(entry) {
            changed.insert(name)
        }
        if registry.entries[name]?.header.version == entry.header.version {
            missingFromLog.remove(name)
        }
    }

    // MARK: Writing

    /// Writes one batch of the entries that are missing from the log.
    ///
    /// Call `pull` first.
    ///
    /// - Returns: True if there was nothing to write. Otherwise, pull and push again.
    mutating func push(from registry: Registry) async throws(StoreError) -> Bool {
        // Forget a change that could not be saved here and that Redis lost immediately.
        missingFromLog = missingFromLog.filter { registry.entries[$0] != nil }

        let needsCompaction = recordCount > 2 * registry.entries.count + Self.maxSurplus
        guard needsCompaction || !missingFromLog.isEmpty else {
            lastSuccess = .now
            stableSince = stableSince ?? .now
            return true
        }

        // Compaction keeps only the first batch. Every node, including this one, sees the rest as lost and writes it
        // back.
        let names = needsCompaction ? Set(registry.entries.keys) : missingFromLog
        _ = try await log.append(Self.firstBatch(of: names, in: registry), at: position, isReplacing: needsCompaction)
        return false
    }

    /// Appends a change's entries, unless the log has changed since the last `pull`.
    mutating func append(_ entries: [RegistryEntry]) async throws(StoreError) -> Bool {
        guard try await log.append(entries.map(\.json), at: position) else { return false }
        // Treat the entries as missing until a `pull` has seen them, because Redis may roll back this write.
        missingFromLog.formUnion(entries.map(\.header.name))
        return true
    }

    /// The first batch of entries to write.
    ///
    /// Key expiries and revocations go first, so that a node that reads a partial log does not accept a revoked key.
    private static func firstBatch(of names: Set<RegistryEntry.Name>, in registry: Registry) -> [[UInt8]] {
        let keys = names.filter(\.isKey)
        var batch: [[UInt8]] = []
        var byteCount = 0
        for name in Array(keys) + names.subtracting(keys) {
            guard batch.count < maxBatchCount, byteCount < maxBatchBytes else { break }
            guard let entry = registry.entries[name] else { continue }
            batch.append(entry.json)
            byteCount += entry.json.count
        }
        return batch
    }
}

extension RegistryEntry.Name {
    fileprivate var isKey: Bool {
        guard case .key = self else { return false }
        return true
    }
}
