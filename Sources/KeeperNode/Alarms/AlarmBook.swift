import Basics
import KeeperCore

/// Alarms that differ only in their app, and so share one line of a message.
struct AlarmGroup {
    enum State: String, CaseIterable { case raised, cleared, lasting }

    let state: State
    /// Never empty; sorted by app.
    let alarms: [Alarm]

    /// Raised alarms are paced by kind; reminders and all-clears share the key nil.
    fileprivate var pace: Alarm.Kind? { state == .raised ? alarms[0].kind : nil }
}

/// Decides which alarms go to the webhook, and when.
///
/// An alarm is sent once it has lasted for `patience`, again every `reminder`, and a last time when it is over. The
/// pause between messages of one kind doubles while they keep coming, so that an outage which reaches 10 000 apps one
/// by one neither floods the chat nor hides an alarm of another kind.
struct AlarmBook {
    /// A takeover or a restart of Redis is over by then; an alarm must also be gone this long to be cleared.
    static let patience = Duration.seconds(60)
    /// These do not go away by themselves, or point to another program.
    static let immediateKinds: Set<Alarm.Kind> = [
        .stopped, .addressRefused, .externalRotation, .foreignWriting, .reloadFailed, .certificateExpiring,
        .certificateExpired,
    ]
    /// A shorter gap does not restart the patience: a Redis that answers every other command is in trouble.
    static let longestGap = Duration.seconds(15)
    static let reminder = Duration.seconds(3600)
    /// That alarm comes two weeks ahead, and hourly reminders would teach people to ignore the chat.
    static let certificateReminder = Duration.seconds(86_400)
    /// Chat robots accept twenty messages a minute.
    static let pauses = Duration.seconds(10)...(.seconds(600))
    static let retryPause = Duration.seconds(30)

    private struct Entry {
        var alarm: Alarm
        let since: Instant
        var lastSeen: Instant
        var sent: (alarm: Alarm, at: Instant)?
        /// Set by any attempt to send it, because a message that timed out may still have arrived.
        var needsAllClear = false
    }

    private var entries: [Subject: Entry] = [:]
    private var backOffs: [Alarm.Kind?: (pause: Duration, until: Instant)] = [:]
    private var notBefore = Instant.origin

    /// What is due now, the gravest first; call `sent` or `failed` before asking again.
    /// - Parameter unowned: alarms that are now another node's to raise. They only hold back our own all-clear.
    mutating func due(_ alarms: [Alarm], unowned: [Alarm], at now: Instant) -> [AlarmGroup] {
        for alarm in unowned { entries[Subject(alarm)]?.lastSeen = now }
        for alarm in alarms {
            var entry = entries[Subject(alarm)] ?? Entry(alarm: alarm, since: now, lastSeen: now)
            (entry.alarm, entry.lastSeen) = (alarm, now)
            entries[Subject(alarm)] = entry
        }
        entries = entries.filter { $0.value.needsAllClear || now - $0.value.lastSeen < Self.longestGap }
        guard now >= notBefore, !entries.isEmpty else { return [] }

        let silent = Set((alarms + unowned).flatMap(\.hiddenSubjects) + unowned.map(Subject.init))
        // If a stopped app has no token either, the first message must say so.
        let stopped = Set(alarms.filter { $0.kind == .stopped }.map { Subject($0.credentialID, .noToken) })
        var due: [AlarmGroup.State: [Alarm]] = [:]
        for (subject, entry) in entries where !silent.contains(subject) {
            if entry.lastSeen < now {
                if now - entry.lastSeen >= Self.patience { due[.cleared, default: []].append(entry.alarm) }
            } else if let sent = entry.sent, !entry.alarm.isNews(after: sent.alarm) {
                let reminder = entry.alarm.kind == .certificateExpiring ? Self.certificateReminder : Self.reminder
                if now - sent.at >= reminder { due[.lasting, default: []].append(entry.alarm) }
            } else if Self.immediateKinds.contains(entry.alarm.kind) || stopped.contains(subject)
                || now - entry.since >= Self.patience
            {
                due[.raised, default: []].append(entry.alarm)
            }
        }
        return AlarmGroup.State.allCases
            .flatMap { state in Self.grouped(due[state] ?? []).map { AlarmGroup(state: state, alarms: $0) } }
            .filter { now >= backOffs[$0.pace]?.until ?? now }
    }

    mutating func sent(_ groups: [AlarmGroup], at now: Instant) {
        for group in groups {
            for alarm in group.alarms {
                if group.state == .cleared { entries[Subject(alarm)] = nil }
                entries[Subject(alarm)]?.sent = (alarm, now)
                entries[Subject(alarm)]?.needsAllClear = true
            }
        }
        for kind in Set(groups.map(\.pace)) { backOff(kind, at: now) }
        notBefore = now + Self.pauses.lowerBound
    }

    mutating func failed(_ groups: [AlarmGroup], at now: Instant) {
        for group in groups {
            for alarm in group.alarms {
                entries[Subject(alarm)]?.needsAllClear = true
                // The all-clear may have arrived, so raise the alarm again if it comes back.
                if group.state == .cleared { entries[Subject(alarm)]?.sent = nil }
            }
        }
        notBefore = now + Self.retryPause
    }

    private static func grouped(_ alarms: [Alarm]) -> [[Alarm]] {
        let sorted = alarms.sorted { $0.credentialID?.description ?? "" < $1.credentialID?.description ?? "" }
        return Alarm.Kind.allCases.flatMap { kind in
            Dictionary(grouping: sorted.filter { $0.kind == kind }, by: GroupKey.init).values.sorted(by: isMoreUrgent)
        }
    }

    private static func isMoreUrgent(_ group: [Alarm], than other: [Alarm]) -> Bool {
        guard let time = group[0].timeLeft, let otherTime = other[0].timeLeft else { return group.count > other.count }
        return time < otherTime
    }

    private mutating func backOff(_ kind: Alarm.Kind?, at now: Instant) {
        var pause = Self.pauses.lowerBound
        if let last = backOffs[kind], now < last.until + last.pause + Self.patience {
            pause = min(last.pause * 2, Self.pauses.upperBound)
        }
        backOffs[kind] = (pause, now + pause)
    }
}

/// What alarms of one kind must have in common to share a line of a message.
private struct GroupKey: Hashable {
    let subjectName: String?
    let noun: String?
    let failure: FetchFailure.Reason?
    let rejectedNode: NodeName?
    let rejectedAddress: Excerpt?
    let minutesLeft: Int64?

    init(_ alarm: Alarm) {
        subjectName = alarm.subjectName
        noun = alarm.credentialID?.noun
        failure = alarm.failure?.signature
        rejectedNode = alarm.failure?.weChatError?.node
        rejectedAddress = alarm.failure?.weChatError?.address
        minutesLeft = alarm.timeLeft.map { $0.wholeSeconds / 60 }
    }
}

/// What an alarm is about; kinds that turn into each other share a subject, so there is no false all-clear between them.
struct Subject: Hashable {
    let app: CredentialID?
    let kind: Alarm.Kind
    private var name: String?

    init(_ alarm: Alarm) {
        self.init(alarm.credentialID, alarm.kind)
        name = alarm.subjectName
    }

    init(_ app: CredentialID?, _ kind: Alarm.Kind) {
        self.app = app
        self.kind =
            switch kind {
            case .stopped: .failing
            case .storeRefuses: .storeUnreachable
            case .certificateExpired: .certificateExpiring
            default: kind
            }
    }
}

extension Alarm {
    /// The node that is missing, the app or client in which nodes differ, or the role of a certificate.
    fileprivate var subjectName: String? {
        switch self {
        case .nodeMissing(let node, _): node.rawValue
        case .differs(let difference, _, _): difference.item?.name
        case .certificateExpiring(_, let role, _), .certificateExpired(_, let role),
            .certificateUnusable(_, let role, _):
            role.rawValue
        default: nil
        }
    }

    /// What `Snapshot.alarms` leaves out while this alarm lasts, although it may not be over.
    fileprivate var hiddenSubjects: [Subject] {
        if Subject(self).kind == .storeUnreachable { return [Subject(nil, .noLeader)] }
        guard kind == .noToken, let app = credentialID, !app.isTicket else { return [] }
        let tickets = TicketType.allCases.map { CredentialID(app.app, ticket: $0) }.flatMap {
            [Subject($0, .noToken), Subject($0, .failing)]
        }
        return tickets + [Subject(app, .classicExpiring)]
    }

    /// Whether it calls for another remedy than the alarm that was sent.
    fileprivate func isNews(after sent: Alarm) -> Bool {
        if kind == .certificateExpired {
            return sent.kind != .certificateExpired
        }
        if case .storeRefuses(let refusal) = self {
            guard case .storeRefuses(let sentRefusal) = sent else { return true }
            return refusal.redisReason != sentRefusal.redisReason
        }
        // -1 only means that WeChat is busy.
        guard kind != .noToken, let errcode = failure?.errcode, errcode > 0 else { return false }
        return errcode != sent.failure?.errcode
    }
}
