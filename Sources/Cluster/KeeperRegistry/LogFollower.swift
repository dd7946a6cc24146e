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
        // Forget expired sessions, and a change that could not be saved here and that Redis lost immediately.
        missingFromLog = missingFromLog.filter { registry.entries[$0] != nil }

        let needsCompaction = recordCount > 2 * registry.entries.count + Self.maxSurplus && !registry.entries.isEmpty
        guard needsCompaction || !missingFromLog.isEmpty else {
            lastSuccess = .now
            stableSince = stableSince ?? .now
            return true
        }

        // Compaction keeps only the first batch. Every node, including this one, sees the rest as lost and writes it
        // back.
        let names = needsCompaction ? Set(registry.entries.keys) : missingFromLog
        let ordered = names.sorted { $0.turnInLog < $1.turnInLog }
        let batch = Self.firstBatch(of: ordered.lazy.compactMap { registry.entries[$0] })
        _ = try await log.append(batch, at: position, isReplacing: needsCompaction)
        return false
    }

    /// Appends a change's entries, unless the log has changed since the last `pull`.
    ///
    /// If they do not fit in one batch, this appends the last ones, and `push` writes the rest.
    mutating func append(_ entries: [RegistryEntry]) async throws(StoreError) -> Bool {
        let batch = Self.firstBatch(of: entries.reversed())
        guard try await log.append(batch.reversed(), at: position) else { return false }
        // Redis may still roll back this write.
        expect(entries.map(\.header.name))
        return true
    }

    /// Makes `push` write these entries, unless a `pull` finds them in the log first.
    mutating func expect(_ names: some Sequence<RegistryEntry.Name>) {
        missingFromLog.formUnion(names)
    }

    private static func firstBatch(of entries: some Sequence<RegistryEntry>) -> [[UInt8]] {
        var batch: [[UInt8]] = []
        var byteCount = 0
        for entry in entries {
            guard batch.count < maxBatchCount, byteCount < maxBatchBytes else { break }
            batch.append(entry.json)
            byteCount += entry.json.count
        }
        return batch
    }
}

extension RegistryEntry.Name {
    /// Definitions follow revocations, so that a node that reads a partial log does not accept a revoked key.
    ///
    /// The audit trail may be long, and no request depends on it.
    fileprivate var turnInLog: Int {
        switch self {
        case .item: 1
        case .audit: 2
        default: 0
        }
    }
}
