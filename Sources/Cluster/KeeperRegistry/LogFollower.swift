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

    /// Why the last exchange with the log failed, or nil if it succeeded.
    private(set) var error: StoreError?
    private(set) var hasEverFailed = false

    private let log: RegistryLog
    private var position = RegistryLog.Position.start
    /// The entries whose latest version is not in the log up to `position`.
    private var missingFromLog: Set<RegistryEntry.Name> = []
    /// The same for the audit trail.
    private var missingAuditEntries: Set<AuditTrail.Position> = []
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

    /// Records how an exchange with the log has ended.
    mutating func finishExchange(with error: StoreError?) {
        self.error = error
        hasEverFailed = hasEverFailed || error != nil
    }

    // MARK: Reading

    /// Makes the next `pull` reread the whole list, if that is due.
    mutating func rewindIfDue(at now: ContinuousClock.Instant) {
        guard now >= nextSweep else { return }
        nextSweep = now + Self.sweepPeriod
        position = .start
    }

    /// Merges the new records, and appends those that the registry lacked to `added`, even if it then throws.
    mutating func pull(into registry: inout Registry, added: inout [RegistryEntry]) async throws(StoreError) {
        let deadline = ContinuousClock.now + Self.timeout
        if let lastSuccess, lastSuccess.duration(to: .now) > Self.maxPause {
            stableSince = nil
        }

        // When rereading a long list, most records are entries that we have, and need not be decoded or merged again.
        var knownEntries: [[UInt8]: RegistryEntry] = [:]
        var hasMore = true
        while hasMore {
            guard .now < deadline else { throw .timedOut }
            let page = try await log.read(after: position)
            if page.isFromStart {
                startOver(with: registry)
                let entries = page.hasMore ? registry.allEntries : Array(registry.entries.values)
                knownEntries = Dictionary(uniqueKeysWithValues: entries.map { ($0.json, $0) })
            }

            for json in page.records {
                let known = knownEntries[json]
                guard let entry = known ?? RegistryEntry(json: json) else { continue }
                if known == nil, registry.merge(entry) {
                    added.append(entry)
                }
                noteInLog(entry, of: registry)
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
        missingAuditEntries = Set(registry.trail.positions)
        recordCount = 0
    }

    private mutating func noteInLog(_ entry: RegistryEntry, of registry: Registry) {
        recordCount += 1
        if let position = entry.auditPosition {
            missingAuditEntries.remove(position)
        } else if registry.includes(entry.header) {
            missingFromLog.remove(entry.header.name)
        }
    }

    // MARK: Writing

    /// Writes one batch of the entries that are missing from the log, apart from most of the audit trail.
    ///
    /// Call `pull` first.
    ///
    /// - Returns: True if there was nothing to write. Otherwise, pull and push again.
    mutating func push(from registry: Registry) async throws(StoreError) -> Bool {
        // Forget expired sessions, and a change that could not be saved here and that Redis lost immediately.
        missingFromLog = missingFromLog.filter { registry.entries[$0] != nil }

        let entryCount = registry.entries.count + registry.trail.count
        let needsCompaction = recordCount > 2 * entryCount + Self.maxSurplus && entryCount > 0
        guard needsCompaction || !missingFromLog.isEmpty else {
            lastSuccess = .now
            stableSince = stableSince ?? .now
            return true
        }

        // Compaction keeps only the first batch. Every node, including this one, sees the rest as lost and writes it
        // back.
        let batch = Self.firstBatch(of: entriesToWrite(from: registry, isReplacing: needsCompaction))
        _ = try await log.append(batch, at: position, isReplacing: needsCompaction)
        return false
    }

    /// Orders the entries so that a node that reads a partial log grants nothing by mistake.
    ///
    /// Definitions follow revocations, or they could bring a key back. Each also follows the audit record that began
    /// its tenure, or it would show a name's new holder the data of the earlier one.
    private func entriesToWrite(from registry: Registry, isReplacing: Bool) -> [RegistryEntry] {
        let entries = isReplacing ? Array(registry.entries.values) : missingFromLog.compactMap { registry.entries[$0] }
        // Compaction has to write something.
        guard !entries.isEmpty else { return registry.trail.entries }

        var restrictions: [RegistryEntry] = []
        var definitions: [RegistryEntry] = []
        for entry in entries {
            guard case .item(let item) = entry.header.name, !entry.isRemoval else {
                restrictions.append(entry)
                continue
            }
            if let position = registry.tenureRecords[item], let record = registry.trail[position] {
                let isInLog = !isReplacing && !missingAuditEntries.contains(position)
                definitions += isInLog ? [] : [record]
            }
            definitions.append(entry)
        }
        return restrictions + definitions
    }

    /// Writes one batch of the audit entries that are missing from the log, unless it has changed since `pull`.
    ///
    /// A change has to read every batch before it can append, and has to start again if one comes in between. So call
    /// this only once per poll, however many entries are missing.
    mutating func pushAuditBatch(from trail: AuditTrail) async throws(StoreError) {
        // Newest first, so that a reader of a partial log has every handover that hides a record before it has that.
        let batch = Self.firstBatch(of: missingAuditEntries.sorted(by: >).lazy.compactMap { trail[$0] })
        guard !batch.isEmpty else {
            // The trail has deleted any that remain.
            missingAuditEntries = []
            return
        }
        _ = try await log.append(batch, at: position)
    }

    /// Appends a change's entries, or returns false if the log has changed since the last `pull`.
    ///
    /// If they do not fit in one batch, this appends the last ones, and leaves the rest to `expect`.
    func append(_ entries: [RegistryEntry]) async throws(StoreError) -> Bool {
        let batch = Self.firstBatch(of: entries.reversed())
        return try await log.append(batch.reversed(), at: position)
    }

    /// Queues these entries for `push` or `pushAuditBatch`, unless a `pull` finds them there first.
    mutating func expect(_ entries: [RegistryEntry]) {
        for entry in entries {
            if let position = entry.auditPosition {
                missingAuditEntries.insert(position)
            } else {
                missingFromLog.insert(entry.header.name)
            }
        }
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
