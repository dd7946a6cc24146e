import KeeperCore

/// Decides which alarms go to the webhook, and when.
///
/// An alarm is sent once it has lasted for `patience`, again every hour, and a last time when it is over.
struct AlarmBook {
    /// How long an alarm must last to be raised, and be gone to be cleared.
    ///
    /// A takeover or a restart of Redis is over by then.
    static let patience = Duration.seconds(60)
    /// A shorter gap does not restart the patience, or nobody would hear of a Redis that answers every other command.
    private static let maxGap = Duration.seconds(15)

    /// The course of one subject's alarm.
    private struct Entry {
        /// Its latest form.
        var alarm: Alarm
        let firstSeen: Instant
        var lastSeen: Instant
        var lastDelivery: Delivery?
        /// Any attempt to send the alarm sets this, because a message that timed out may still have arrived.
        var needsAllClear = false
    }

    private struct Delivery {
        let alarm: Alarm
        let sentAt: Instant
    }

    private var entries: [AlarmSubject: Entry] = [:]
    private var pacer = AlarmPacer()

    /// Takes note of the current alarms, and returns what is to be sent now, the gravest first.
    ///
    /// After an attempt to send it, call `noteSent` or `noteFailed` before you ask again.
    /// - Parameters:
    ///   - alarms: The alarms that this node has to raise.
    ///   - unowned: The alarms that another node has to raise. We may have raised them when we led, and then still owe
    ///     the all-clear, but not before they are over.
    ///   - now: The time of this check.
    mutating func due(_ alarms: [Alarm], unowned: [Alarm], at now: Instant) -> [AlarmReport] {
        updateEntries(alarms, unowned: unowned, at: now)
        guard !entries.isEmpty, pacer.allowsMessage(at: now) else { return [] }

        let hidden = (alarms + unowned).flatMap(\.subject.hiddenSubjects)
        let muted = Set(hidden + unowned.map(\.subject))
        let stoppedIDs = Set(alarms.filter { $0.kind == .stopped }.map(\.credentialID))

        var dueAlarms: [AlarmReport.State: [Alarm]] = [:]
        for (subject, entry) in entries where !muted.contains(subject) {
            // If a stopped app has no token either, the first message must say so.
            let accompaniesStop = entry.alarm.kind == .noToken && stoppedIDs.contains(entry.alarm.credentialID)
            if let state = dueState(of: entry, isUrgent: entry.alarm.isUrgent || accompaniesStop, at: now) {
                dueAlarms[state, default: []].append(entry.alarm)
            }
        }

        let reports = AlarmReport.State.allCases.flatMap { AlarmReport.reports(of: dueAlarms[$0, default: []], in: $0) }
        return reports.filter { pacer.allows($0, at: now) }
    }

    mutating func noteSent(_ reports: [AlarmReport], at now: Instant) {
        for report in reports {
            for alarm in report.group.alarms {
                if report.state == .cleared {
                    entries[alarm.subject] = nil
                } else {
                    entries[alarm.subject]?.lastDelivery = Delivery(alarm: alarm, sentAt: now)
                    entries[alarm.subject]?.needsAllClear = true
                }
            }
        }
        pacer.noteSent(reports, at: now)
    }

    mutating func noteFailed(_ reports: [AlarmReport], at now: Instant) {
        for report in reports {
            for alarm in report.group.alarms {
                entries[alarm.subject]?.needsAllClear = true
                if report.state == .cleared {
                    // The all-clear may have arrived, so the alarm has to be raised again if it comes back.
                    entries[alarm.subject]?.lastDelivery = nil
                }
            }
        }
        pacer.noteFailure(at: now)
    }

    private mutating func updateEntries(_ alarms: [Alarm], unowned: [Alarm], at now: Instant) {
        for alarm in unowned {
            entries[alarm.subject]?.lastSeen = now
        }
        for alarm in alarms {
            var entry = entries[alarm.subject] ?? Entry(alarm: alarm, firstSeen: now, lastSeen: now)
            entry.alarm = alarm
            entry.lastSeen = now
            entries[alarm.subject] = entry
        }
        // An alarm that has passed before anybody was told is forgotten.
        entries = entries.filter { _, entry in entry.needsAllClear || now - entry.lastSeen < Self.maxGap }
    }

    /// What is to be said about an alarm now; nil if nothing is.
    private func dueState(of entry: Entry, isUrgent: Bool, at now: Instant) -> AlarmReport.State? {
        let isGone = entry.lastSeen < now
        if isGone {
            return now - entry.lastSeen >= Self.patience ? .cleared : nil
        }

        if let delivery = entry.lastDelivery, !entry.alarm.isNews(after: delivery.alarm) {
            return now - delivery.sentAt >= entry.alarm.reminderInterval ? .lasting : nil
        }

        let hasLasted = now - entry.firstSeen >= Self.patience
        return isUrgent || hasLasted ? .raised : nil
    }
}
