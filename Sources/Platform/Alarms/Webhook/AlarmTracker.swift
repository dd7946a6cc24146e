import KeeperCore

/// Decides which alarms go to the webhook, and when.
///
/// An alarm is sent once the time for which it was present adds up to `debounceInterval`, again at its reminder
/// interval, and once more when it is over.
struct AlarmTracker {
    /// The time between two calls of `due`.
    static let checkPeriod = Duration.seconds(2)
    /// How long an alarm must be present in total before it is raised, or absent without a break before it is over.
    ///
    /// A takeover or a Redis restart finishes within this time.
    static let debounceInterval = Duration.seconds(60)
    /// An alarm that returns within this time counts as present throughout.
    private static let maxGap = Duration.seconds(15)

    /// The state of one subject's alarm.
    private struct Entry {
        /// The most recent version of the alarm.
        var alarm: Alarm
        /// The alarm's index in the last list that contained it.
        var position = 0
        var timePresent = Duration.zero
        var lastSeen: Instant
        var lastDelivery: Delivery?
        /// This is set even if sending fails, because a message that timed out may still have arrived.
        var needsAllClear = false

        /// Adds the time since the alarm was last seen.
        ///
        /// After a long gap, it adds one `checkPeriod`, so that faults that only a single check sees still add up.
        mutating func recordPresence(at now: Instant) {
            let gap = now - lastSeen
            timePresent += gap < maxGap ? gap : checkPeriod
            lastSeen = now
        }

        func isOver(at now: Instant) -> Bool { now - lastSeen >= debounceInterval }
    }

    private struct Delivery {
        let remedy: String?
        let sentAt: Instant
    }

    private var entries: [Alarm.Subject: Entry] = [:]
    private var pacer = AlarmPacer()

    /// Records the current alarms, and returns the reports to send now, in the same order.
    ///
    /// After trying to send them, call `recordSuccess` or `recordFailure` before calling this again.
    ///
    /// - Parameters:
    ///   - alarms: The alarms that this node has to raise.
    ///   - unowned: The alarms that another node has to raise. If we raised one as the leader, we still have to send
    ///     its all-clear when it ends.
    ///   - now: The time of this check.
    mutating func due(_ alarms: [Alarm], unowned: [Alarm], at now: Instant) -> [AlarmReport] {
        let reportedElsewhere = unowned + regrouped(into: alarms + unowned)
        updateEntries(alarms, reportedElsewhere: reportedElsewhere, at: now)
        guard !entries.isEmpty, pacer.allowsMessage(at: now) else { return [] }

        let hidden = (alarms + unowned).flatMap(\.hiddenSubjects)
        let muted = Set(hidden + reportedElsewhere.map(\.subject))
        let unmuted = entries.filter { !muted.contains($0.key) }.values

        var dueAlarms: [AlarmReport.State: [Alarm]] = [:]
        for entry in unmuted.sorted(by: { $0.position < $1.position }) {
            if let state = dueState(of: entry, at: now) {
                dueAlarms[state, default: []].append(entry.alarm)
            }
        }

        let reports = AlarmReport.State.allCases.flatMap { AlarmReport.reports(of: dueAlarms[$0, default: []], in: $0) }
        return reports.filter { pacer.allows($0, at: now) }
    }

    mutating func recordSuccess(_ reports: [AlarmReport], at now: Instant) {
        for report in reports {
            for alarm in report.alarms {
                if report.state == .cleared {
                    entries[alarm.subject] = nil
                } else {
                    entries[alarm.subject]?.lastDelivery = Delivery(remedy: alarm.remedy, sentAt: now)
                    entries[alarm.subject]?.needsAllClear = true
                }
            }
        }
        pacer.recordSuccess(reports, at: now)
    }

    mutating func recordFailure(_ reports: [AlarmReport], at now: Instant) {
        for report in reports {
            for alarm in report.alarms {
                entries[alarm.subject]?.needsAllClear = true
                if report.state == .cleared {
                    // The all-clear may have arrived, so the alarm has to be raised again if it comes back.
                    entries[alarm.subject]?.lastDelivery = nil
                }
            }
        }
        pacer.recordFailure(at: now)
    }

    /// Returns the earlier alarms that continue under another subject, because some of their `series` still fail.
    private func regrouped(into current: [Alarm]) -> [Alarm] {
        let subjects = Set(current.map(\.subject))
        let series = Set(current.flatMap(\.series))
        let absent = entries.filter { !subjects.contains($0.key) }.map(\.value.alarm)
        return absent.filter { !$0.series.isDisjoint(with: series) }
    }

    private mutating func updateEntries(_ alarms: [Alarm], reportedElsewhere: [Alarm], at now: Instant) {
        for alarm in reportedElsewhere {
            entries[alarm.subject]?.recordPresence(at: now)
        }
        for (position, alarm) in alarms.enumerated() {
            var entry = entries[alarm.subject] ?? Entry(alarm: alarm, lastSeen: now)
            entry.alarm = alarm
            entry.position = position
            entry.recordPresence(at: now)
            entries[alarm.subject] = entry
        }
        // Drop alarms that are over and were never sent, so that they get no all-clear.
        entries = entries.filter { _, entry in entry.needsAllClear || !entry.isOver(at: now) }
    }

    /// Returns the state to report for an alarm now, or nil if no report is due.
    private func dueState(of entry: Entry, at now: Instant) -> AlarmReport.State? {
        let isGone = entry.lastSeen < now
        if isGone {
            return entry.isOver(at: now) ? .cleared : nil
        }

        let hasNewRemedy = entry.alarm.remedy != nil && entry.alarm.remedy != entry.lastDelivery?.remedy
        if let delivery = entry.lastDelivery, !hasNewRemedy {
            return now - delivery.sentAt >= entry.alarm.reminderInterval ? .ongoing : nil
        }

        let isPastDebounce = entry.timePresent >= Self.debounceInterval
        return entry.alarm.isUrgent || isPastDebounce ? .raised : nil
    }
}
