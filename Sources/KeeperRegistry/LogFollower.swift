import KeeperCore
import KeeperStore

/// Keeps a registry and the `RegistryLog` in step: merges what the log has, and writes back what it lacks.
struct LogFollower: Sendable {
    /// How long a node follows the log before it builds a change on what it has read.
    ///
    /// A node that has just started may have missed a change that Redis has lost since. Every node that has the change
    /// writes it back within a `Registrar.pollPeriod`, and is listed as living again within a tick.
    private static let settlingTime = Duration.milliseconds(750)
    /// After a longer pause, a node may have missed a change as if it had not been running.
    private static let maxPause = Duration.seconds(2)
    /// Damage to a record does not show at the end of the list, so the whole list is read again this often.
    private static let sweepPeriod = Duration.seconds(60)
    /// How many more records than entries the log may have before it is written afresh.
    private static let maxSurplus = 1000
    private static let maxBatchCount = 200
    private static let maxBatchBytes = 1 << 20
    /// Bounds a synchronization that somebody disturbs again and again.
    private static let timeout = Duration.seconds(20)

    private let log: RegistryLog
    private var position = RegistryLog.Position.start
    /// The entries whose latest version the log has not shown up to `position`.
    private var lacking: Set<RegistryEntry.Name> = []
    /// The records up to `position` that are entries, superseded ones included.
    private var recordCount = 0
    private var hasPreviousSecretRecords = false

    /// The end of the last synchronization that succeeded.
    private var lastSuccess: ContinuousClock.Instant?
    /// Since when the log has been followed without a pause or a loss of data.
    private var steadySince: ContinuousClock.Instant?
    private var nextSweep = ContinuousClock.now + sweepPeriod

    init(_ log: RegistryLog) {
        self.log = log
    }

    /// Whether the registry can be taken to have every change that any node has confirmed.
    var isSettled: Bool {
        guard let steadySince else { return false }
        return steadySince.duration(to: .now) >= Self.settlingTime
    }

    // MARK: Reading

    /// Merges the records that are new to us, and adds the names of those that count to `changed`.
    mutating func pull(into registry: inout Registry, changed: inout Set<RegistryEntry.Name>) async throws(StoreError) {
        let deadline = ContinuousClock.now + Self.timeout
        if let lastSuccess, lastSuccess.duration(to: .now) > Self.maxPause {
            steadySince = nil
        }
        if .now >= nextSweep {
            nextSweep = .now + Self.sweepPeriod
            position = .start
        }

        // Most records of a whole list are entries that we have, and recognizing them saves decoding them.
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
                take(entry, into: &registry, changed: &changed)
            }
            // Somebody else may know the previous secret, so it is trusted only while the node starts.
            if lastSuccess == nil {
                takePreviousSecretRecords(page.previousSecretRecords, into: &registry, changed: &changed)
            }
            position = page.end
            hasMore = page.hasMore
        }
    }

    private mutating func startOver(with registry: Registry) {
        let hasLostData = position != .start
        if hasLostData {
            steadySince = nil
        }
        lacking = Set(registry.entries.keys)
        recordCount = 0
        hasPreviousSecretRecords = false
    }

    private mutating func take(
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
            lacking.remove(name)
        }
    }

    private mutating func takePreviousSecretRecords(
        _ records: [[UInt8]],
        into registry: inout Registry,
        changed: inout Set<RegistryEntry.Name>
    ) {
        for entry in records.compactMap(RegistryEntry.init(json:)) {
            hasPreviousSecretRecords = true
            if registry.merge(entry) {
                changed.insert(entry.header.name)
            }
        }
    }

    // MARK: Writing

    /// Writes one batch of what the log lacks, after a `pull`.
    ///
    /// - Returns: True if there was nothing to write. Otherwise, pull and push again.
    mutating func push(from registry: Registry) async throws(StoreError) -> Bool {
        // A change that could not be saved here, and that Redis has lost at once, is gone.
        lacking = lacking.filter { registry.entries[$0] != nil }

        let isBloated = recordCount > 2 * registry.entries.count + Self.maxSurplus
        let needsRewrite = isBloated || hasPreviousSecretRecords
        guard needsRewrite || !lacking.isEmpty else {
            lastSuccess = .now
            steadySince = steadySince ?? .now
            return true
        }

        // To every node, this one included, a rewritten log looks like one that has lost all but the first batch.
        let names = needsRewrite ? Set(registry.entries.keys) : lacking
        _ = try await log.append(Self.firstBatch(of: names, in: registry), at: position, isReplacing: needsRewrite)
        return false
    }

    /// Adds the entries of a change, unless the log has changed since the last `pull`.
    mutating func append(_ entries: [RegistryEntry]) async throws(StoreError) -> Bool {
        guard try await log.append(entries.map(\.json), at: position) else { return false }
        // They count as stored only once a `pull` has seen them, for Redis may go back to just before them.
        lacking.formUnion(entries.map(\.header.name))
        return true
    }

    /// The ends of keys go first, so that a node that reads half a log takes no ended key for a good one.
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
