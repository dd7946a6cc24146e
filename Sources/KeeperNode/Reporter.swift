internal import KeeperCore
internal import KeeperHTTP
internal import Logging
internal import RedisStore
internal import Synchronization

/// Passes the core's notices on to the metrics, the log, the audit and the history.
final class Reporter: Sendable {
    let measurements = Mutex(Measurements())

    private let node: NodeName
    private let logger: Logger
    private let audit: (any Auditing)?
    private let history: HistoryLog
    /// The last errcode of each failing app; zero if WeChat gave none.
    private let errcodes = Mutex<[AppID: Int]>([:])

    init(node: NodeName, logger: Logger, audit: (any Auditing)?, history: HistoryLog) {
        (self.node, self.logger, self.audit, self.history) = (node, logger, audit, history)
    }

    func report(_ notice: Notice, storeTime: Instant?) {
        measurements.withLock { $0.count(notice) }
        let message = notice.message
        logger.log(level: message.level, "\(message.sentence)", metadata: message.metadata)

        guard var record = message.record else { return }
        (record.app, record.token, record.errcode) = (message.app, message.credential?.fingerprint, message.errcode)
        record.why = message.sentence
        audit?.note(record)

        guard let storeTime, belongsInHistory(notice) else { return }
        record.why = message.text
        var entry = HistoryEntry(record, by: node, at: storeTime.sinceOrigin)
        (entry.reason, entry.epoch, entry.tookMs) = (message.reason, message.epoch, message.took?.milliseconds)
        history.append(entry)
    }

    func report(_ order: AuditRecord, storeTime: Instant?) {
        guard let storeTime else { return }
        // A millisecond early, so that an order sorts before its effect.
        history.append(HistoryEntry(order, by: node, at: storeTime.sinceOrigin - .milliseconds(1)))
    }

    /// The history is short, so it leaves out restored tokens and failures that only repeat the previous one.
    private func belongsInHistory(_ notice: Notice) -> Bool {
        switch notice {
        case .fetchFailed(let app, _, let trouble, _, let failures, _):
            let errcode = trouble.errcode ?? 0
            return errcodes.withLock { $0.updateValue(errcode, forKey: app) } != errcode || failures == 1
        case .fetched(let app, _, _):
            errcodes.withLock { $0[app] = nil }
            return true
        case .restored: return false
        default: return true
        }
    }
}

/// A notice in words, without any secret.
struct Message {
    var level = Logger.Level.notice
    var text: String
    var reason: String?
    /// Nil if the notice is only for the log.
    var record: AuditRecord?
    var epoch: Epoch?
    var app: AppID?
    var credential: Credential?
    var errcode: Int?
    var took: Duration?

    var sentence: String { reason.map { "\(text) (\($0))" } ?? text }

    var metadata: Logger.Metadata {
        let values = [
            "lease.epoch": epoch?.description, "app.id": app?.rawValue, "wechat.errcode": errcode?.description,
            "token.version": credential?.version.description, "token.fingerprint": credential?.fingerprint.rawValue,
        ]
        return values.compactMapValues { $0.map(Logger.MetadataValue.string) }
    }
}

// MARK: The sentences

extension Notice {
    var message: Message {
        switch self {
        case .tookLease(let epoch, let previous, let end):
            Message(
                text: "took the lease", reason: end.text(holder: previous?.rawValue ?? "the previous leader"),
                record: AuditRecord("takeover", .done), epoch: epoch)
        case .resigned(let epoch, let why):
            Message(
                level: why == .cannotReachWeChat ? .warning : .notice, text: "released the lease", reason: why.text,
                record: AuditRecord("step-down", .done), epoch: epoch)
        case .lostLease(let epoch):
            Message(level: .warning, text: "lost the lease", record: AuditRecord("step-down", .done), epoch: epoch)
        case .follows(let leader, let epoch): Message(text: "follows \(leader.name) at \(leader.address)", epoch: epoch)
        case .storeFailed(.rejected(let refusal)): Message(level: .error, text: refusal.description)
        case .storeFailed(let error):
            Message(level: .warning, text: "Redis does not answer; serving from memory", reason: error.sentence)
        case .storeRecovered: Message(text: "the store works again")
        case .storeReplaced:
            Message(level: .warning, text: "Redis was restarted, emptied or replaced; lost tokens will be restored")
        case .fetched(let app, let credential, let took):
            Message(
                text: "fetched a new \(app.noun), valid for \(credential.life.wholeSeconds) s",
                reason: credential.cause.text, record: AuditRecord("rotation", .done), app: app,
                credential: credential, took: took)
        case .fetchFailed(let app, let cause, let trouble, let mayHaveRotated, _, let pause):
            Message(
                level: .warning,
                text: "got no \(app.noun): \(trouble.summary); "
                    + (mayHaveRotated ? "WeChat may have rotated it anyway; " : "")
                    + "next attempt in \(Int(pause.inSeconds.rounded(.up))) s",
                reason: cause.text, record: AuditRecord("rotation", .failed), app: app, errcode: trouble.errcode)
        case .diedEarly(let app, let errcode):
            Message(
                level: .error,
                text: "the token ended early: another program, perhaps one of our own nodes with another Redis, "
                    + "may be fetching tokens for this app",
                record: AuditRecord("repair", .begun), app: app, errcode: errcode)
        case .storedLate(let app):
            Message(
                level: .warning, text: "a token arrived too late to be stored; the leader will fetch another",
                record: AuditRecord("rotation", .failed), app: app)
        case .restored(let app):
            Message(text: "restored a \(app.noun) that Redis had lost", record: AuditRecord("repair", .done), app: app)
        }
    }
}

extension Notice.TermEnd {
    fileprivate func text(holder: String) -> String? {
        switch self {
        case .expired: "\(holder) did not renew the lease"
        case .released: "\(holder) released the lease"
        case .unknown: nil
        }
    }
}

extension Notice.Resignation {
    fileprivate var text: String {
        switch self {
        case .leaving: "the node is shutting down"
        case .ordered: "an operator asked"
        case .cannotReachWeChat: "the node cannot reach WeChat"
        }
    }
}

extension Cause {
    fileprivate var text: String {
        switch self {
        case .missing: "there was none"
        case .due: "renewal was due"
        case .doubt: "the previous one was in doubt"
        case .dead: "WeChat refused the previous one"
        case .reported: "the previous one no longer worked, or a caller said so"
        case .ordered: "an operator asked"
        case .watch: "routine check"
        }
    }
}

extension AppID {
    fileprivate var noun: String { isTicket ? "ticket" : "token" }
}
