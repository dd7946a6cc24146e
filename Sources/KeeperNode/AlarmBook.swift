internal import KeeperCore
internal import KeeperHTTP

/// Decides which alarms go to the webhook, and when.
///
/// An alarm is sent once it has lasted for `patience`, again every `reminder`, and a last time when it is over. The
/// pause between messages of one kind doubles while they keep coming, so that an outage which reaches 10 000 apps one
/// by one neither floods the chat nor hides an alarm of another kind.
struct AlarmBook {
    /// A takeover or a restart of Redis is over by then; an alarm must also be gone this long to be cleared.
    static let patience = Duration.seconds(60)
    /// These do not go away by themselves, or point to another program.
    static let immediateKinds: Set<Alarm.Kind> = [.stopped, .externalRotation, .foreignWriting]
    /// A shorter gap does not restart the patience: a Redis that answers every other command is in trouble.
    static let longestGap = Duration.seconds(15)
    static let reminder = Duration.seconds(3600)
    /// Chat robots accept twenty messages a minute.
    static let pauses = Duration.seconds(10)...(.seconds(600))
    static let retryPause = Duration.seconds(30)
    static let mostPerMessage = 10

    private struct Entry {
        var alarm: Alarm
        let since: Instant
        var lastSeen: Instant
        var sent: (alarm: Alarm, at: Instant)?
        /// Set by any attempt to send it, because a message that timed out may still have arrived.
        var needsAllClear = false
    }

    private var entries: [Subject: Entry] = [:]
    /// By the kind of alarm raised; reminders and all-clears share the key nil.
    private var backOffs: [Alarm.Kind?: (pause: Duration, until: Instant)] = [:]
    private var notBefore = Instant.origin

    /// The message to send now, if any; call `sent` or `failed` before asking again.
    /// - Parameter unowned: alarms that are now another node's to raise. They only hold back our own all-clear.
    mutating func report(on alarms: [Alarm], unowned: [Alarm], at now: Instant) -> AlarmReport? {
        for alarm in unowned { entries[Subject(alarm)]?.lastSeen = now }
        for alarm in alarms {
            var entry = entries[Subject(alarm)] ?? Entry(alarm: alarm, since: now, lastSeen: now)
            (entry.alarm, entry.lastSeen) = (alarm, now)
            entries[Subject(alarm)] = entry
        }
        entries = entries.filter { $0.value.needsAllClear || now - $0.value.lastSeen < Self.longestGap }
        guard now >= notBefore, !entries.isEmpty else { return nil }

        let silent = Set((alarms + unowned).flatMap(\.hiddenSubjects) + unowned.map(Subject.init))
        var due = AlarmReport()
        for (subject, entry) in entries where !silent.contains(subject) {
            if entry.lastSeen < now {
                if now - entry.lastSeen >= Self.patience { due.cleared.append(entry.alarm) }
            } else if let sent = entry.sent, !entry.alarm.isNews(after: sent.alarm) {
                if now - sent.at >= Self.reminder { due.lasting.append(entry.alarm) }
            } else if Self.immediateKinds.contains(entry.alarm.kind) || now - entry.since >= Self.patience {
                due.raised.append(entry.alarm)
            }
        }
        return message(from: due, at: now)
    }

    mutating func sent(_ report: AlarmReport, at now: Instant) {
        for alarm in report.raised + report.lasting {
            entries[Subject(alarm)]?.sent = (alarm, now)
            entries[Subject(alarm)]?.needsAllClear = true
        }
        for alarm in report.cleared { entries[Subject(alarm)] = nil }
        for kind in Set(report.raised.map(\.kind)) { backOff(kind, at: now) }
        if !(report.lasting + report.cleared).isEmpty { backOff(nil, at: now) }
        notBefore = now + Self.pauses.lowerBound
    }

    mutating func failed(_ report: AlarmReport, at now: Instant) {
        for alarm in report.raised { entries[Subject(alarm)]?.needsAllClear = true }
        // The all-clear may have arrived, so raise the alarm again if it comes back.
        for alarm in report.cleared { entries[Subject(alarm)]?.sent = nil }
        notBefore = now + Self.retryPause
    }

    /// As much of what is due as fits into one message, the gravest first.
    private func message(from due: AlarmReport, at now: Instant) -> AlarmReport? {
        var count = 0
        func take(_ alarms: [Alarm], backOff key: (Alarm) -> Alarm.Kind?) -> [Alarm] {
            let ready = alarms.filter { now >= backOffs[key($0)]?.until ?? now }
            let sorted = Alarm.Kind.allCases.flatMap { kind in
                ready.filter { $0.kind == kind }.sorted { $0.app?.rawValue ?? "" < $1.app?.rawValue ?? "" }
            }
            let taken = sorted.prefix(Self.mostPerMessage - count)
            count += taken.count
            return Array(taken)
        }
        var report = AlarmReport()
        report.raised = take(due.raised) { $0.kind }
        report.cleared = take(due.cleared) { _ in nil }
        report.lasting = take(due.lasting) { _ in nil }
        report.more = due.raised.count + due.cleared.count + due.lasting.count - count
        return count > 0 ? report : nil
    }

    private mutating func backOff(_ kind: Alarm.Kind?, at now: Instant) {
        var pause = Self.pauses.lowerBound
        if let last = backOffs[kind], now < last.until + last.pause + Self.patience {
            pause = min(last.pause * 2, Self.pauses.upperBound)
        }
        backOffs[kind] = (pause, now + pause)
    }
}

/// What an alarm is about; kinds that turn into each other share a subject, so there is no false all-clear between them.
private struct Subject: Hashable {
    let app: AppID?
    let kind: Alarm.Kind

    init(_ alarm: Alarm) { self.init(alarm.app, alarm.kind) }

    init(_ app: AppID?, _ kind: Alarm.Kind) {
        self.app = app
        self.kind = kind == .stopped ? .failing : kind == .storeRefuses ? .storeUnreachable : kind
    }
}

extension Alarm {
    /// What `Snapshot.alarms` leaves out while this alarm lasts, although it may not be over.
    fileprivate var hiddenSubjects: [Subject] {
        if Subject(self).kind == .storeUnreachable { return [Subject(nil, .noLeader)] }
        guard kind == .noToken, let app else { return [] }
        return TicketType.allCases.map(app.ticket).flatMap { [Subject($0, .noToken), Subject($0, .failing)] }
    }

    /// Whether it calls for another remedy than the alarm that was sent.
    fileprivate func isNews(after sent: Alarm) -> Bool {
        switch (reason, sent.reason) {
        case (.nodeMissing(let missing), .nodeMissing(let known)):
            missing.contains { $0.silence >= AlarmBook.patience && !known.map(\.member.name).contains($0.member.name) }
        case (.storeRefuses, _): reason != sent.reason
        // -1 only means that WeChat is busy.
        default: errcode ?? 0 > 0 && errcode != sent.errcode
        }
    }
}
