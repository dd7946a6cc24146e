import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore

/// The last report of each inbox, which the roster keeps because only that says what a stopped node holds.
///
/// A node records its own report now and then, and when it stops. The others record the last one that they saw when it
/// disappears, and from then on keep its counts in line with Redis.
struct InboxRecords {
    /// One inbox, as stored in `Roster.Backlog.details`.
    ///
    /// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
    struct Record: Codable, Equatable, Sendable {
        var report: InboxReport
        /// Whether the node has since started with another inbox.
        var isReplaced = false
        /// When a replaced inbox was found to hold events that are not in Redis.
        var lostAt: Date?
    }

    /// How far a running node's record may lag, so that steady traffic does not keep the roster busy.
    static let maxLag = Duration.seconds(10)
    /// How often to try a change that cannot wait for the next refresh, if other nodes keep getting there first.
    static let maxAttempts = 3

    private(set) var records: [Record]
    private let original: [Record]
    private let backlogs: [NodeName: Roster.Backlog]

    init(_ backlogs: [NodeName: Roster.Backlog]) {
        self.backlogs = backlogs
        original = backlogs.values.flatMap { (try? JSON.decode([Record].self, from: $0.details.utf8)) ?? [] }
        records = original
    }

    /// The backlogs that have changed, for `CallbackHost.updateBacklogs`.
    var changes: [NodeName: Roster.Backlog] {
        var changes: [NodeName: Roster.Backlog] = [:]
        for (node, var backlog) in backlogs {
            let current = records.filter { $0.report.node == node }
            guard current != original.filter({ $0.report.node == node }) else { continue }
            backlog.unqueuedEvents = current.filter { !$0.isReplaced }.map(\.report.unqueuedCount).reduce(0, +)
            backlog.details = String(utf8: JSON.encode(current))
            changes[node] = backlog
        }
        return changes
    }

    /// Records this node's report, unless that has not changed or its record is younger than `lag`.
    mutating func recordOwn(_ report: InboxReport, lag: Duration, at now: Date) {
        if let recorded = record(of: report)?.report {
            let isRecent = abs(now.timeIntervalSince(recorded.changedAt)) < lag.inSeconds
            // A discard that did not reach this node has taken a queue out of its record.
            let isWhole = recorded.queues.count == report.durablePart.queues.count
            if isRecent || (recorded.changedAt == report.changedAt && isWhole) { return }
        }
        replaceRecord(with: report)
    }

    /// Records the last report that we saw from another node, unless its record is as new.
    mutating func recordLastSeen(_ report: InboxReport) {
        if let recordedAt = record(of: report)?.report.changedAt, recordedAt >= report.changedAt { return }
        replaceRecord(with: report)
    }

    /// Updates the records of the inboxes that no running node reports, and notices which have been replaced.
    ///
    /// - Parameter redis: Must be newer than the records, or it would not show the events that they have offered.
    mutating func update(running: [InboxReport], redis: SharedQueue.Snapshot, at now: Date) {
        records = records.compactMap { record in
            let holders = running.filter { $0.inbox == record.report.inbox }.map(\.node)
            if holders.contains(record.report.node) { return Record(report: record.report) }
            // An inbox that runs under another name has a record under that name.
            guard holders.isEmpty else { return nil }

            var record = record
            record.report.recount(in: redis)
            if running.contains(where: { $0.node == record.report.node && $0.inbox != nil }) {
                record.isReplaced = true
            }
            if record.isReplaced, record.report.unqueuedCount > 0 {
                record.lostAt = record.lostAt ?? now
            }
            return record.isObsolete(at: now) ? nil : record
        }
    }

    /// Stops counting a subscriber's events in the inboxes that a discard has not reached, whose disks may be gone.
    mutating func forget(_ subscriber: Subscriber.ID, except confirmed: Set<NodeName>) {
        for (index, record) in records.enumerated() where record.isReplaced || !confirmed.contains(record.report.node) {
            records[index].report.queues[subscriber] = nil
        }
    }

    private func record(of report: InboxReport) -> Record? { records.first { $0.report.isOfSameInbox(as: report) } }

    private mutating func replaceRecord(with report: InboxReport) {
        guard report.inbox != nil, backlogs[report.node] != nil else { return }
        records.removeAll { $0.report.isOfSameInbox(as: report) }
        records.append(Record(report: report.durablePart))
    }
}

extension InboxRecords.Record {
    /// The record of a node's current inbox stays even if it is empty, so that no older report can take its place.
    fileprivate func isObsolete(at now: Date) -> Bool {
        if let lostAt { return now > lostAt + InboxOverview.lossAlarmDuration.inSeconds }
        return isReplaced && report.queues.values.allSatisfy { $0.heldCount == 0 }
    }
}

extension InboxReport {
    /// Does what the node would do if it ran: an offered event that has left Redis was delivered, unless Redis lost it.
    fileprivate mutating func recount(in redis: SharedQueue.Snapshot) {
        for (subscriber, var counts) in queues {
            if redis.hasLost(subscriber, since: lastRedisLoss) {
                counts.unqueuedCount = counts.heldCount
            } else if let queue = redis.queue(of: subscriber) {
                let stillQueued = queue.oldest <= changedAt ? min(counts.offeredCount, queue.count) : 0
                counts.heldCount = counts.unqueuedCount + stillQueued
            }
            queues[subscriber] = counts
        }
        self = durablePart
    }
}
