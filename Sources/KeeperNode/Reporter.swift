import Basics
import KeeperCore
import KeeperMessages
import Logging
import Synchronization

/// Passes the core's notices on to the metrics, the log and the history.
///
/// Whatever belongs in the history is also an audit line: a log line with `"audit": true`.
final class Reporter: Sendable {
    let measurements = Mutex(Measurements())

    private let table: ReadTable
    private let history: HistoryLog
    private let logger: Logger
    /// The last errcode of each failing app; zero if WeChat gave none.
    private let errcodes = Mutex<[AppID: Int]>([:])

    init(table: ReadTable, history: HistoryLog, logger: Logger) {
        (self.table, self.history, self.logger) = (table, history, logger)
    }

    func report(_ notice: Notice, storeTime: Instant?) {
        measurements.withLock { $0.count(notice) }
        var entry: HistoryEntry
        switch notice {
        case .follows(let leader, let epoch):
            let event = Trouble("follows", ["node": "\(leader.name)", "address": .text(leader.address)])
            return logger.log(event, metadata: ["lease.epoch": "\(epoch)"])
        case .storeFailed(.rejected(let refusal)): return logger.log(refusal)
        case .storeFailed where table.isSingleNode: return logger.log(Trouble("disk-slow"))
        case .storeFailed(let error):
            return logger.log(Trouble("redis-unreachable", ["cause": .trouble(error.trouble)]))
        case .storeRecovered: return logger.log(Trouble("store-recovered"))
        case .storeReplaced: return logger.log(Trouble("redis-replaced"))
        case .foundDead(let app): return logger.log(Trouble("found-dead"), metadata: table.metadata(of: app))
        case .restored(let app):
            return logger.log(Trouble("restored", ["token": .text(app.noun)]), metadata: table.metadata(of: app))

        case .tookLease(let epoch, let previous, let end):
            let reason = Trouble(
                end == .expired ? "lease-expired" : "lease-released",
                ["node": previous.map { "\($0)" }]
            )
            entry = HistoryEntry(.takeover, .done, Trouble("took-lease"), reason: end == .unknown ? nil : reason)
            entry.epoch = epoch
        case .resigned(let epoch, let why):
            // The row `cause.ordered` is about a refresh.
            let reason = why == .ordered ? Trouble("cause.step-down") : Trouble("cause.\(why.rawValue)")
            entry = HistoryEntry(.stepDown, .done, Trouble("resigned"), reason: reason)
            entry.epoch = epoch
        case .lostLease(let epoch):
            entry = HistoryEntry(.stepDown, .done, Trouble("lost-lease"))
            entry.epoch = epoch
        case .fetched(let app, let credential, let took):
            let event = Trouble("fetched", ["token": .text(app.noun), "life": .duration(credential.life)])
            entry = HistoryEntry(.rotation, .done, event, reason: Trouble("cause.\(credential.cause.rawValue)"))
            (entry.app, entry.fingerprint, entry.tookMs) = (app, credential.fingerprint, took.milliseconds)
            errcodes.withLock { $0[app] = nil }
        case .fetchFailed(let app, let cause, let trouble, _, let failures, let wait):
            let event = Trouble(
                "fetch-failed",
                ["token": .text(app.noun), "wait": .duration(wait), "cause": .trouble(trouble)]
            )
            entry = HistoryEntry(.rotation, .failed, event, reason: Trouble("cause.\(cause.rawValue)"))
            (entry.app, entry.errcode) = (app, trouble.errcode)
            // The history is short, so it leaves out a failure that only repeats the previous one.
            let previous = errcodes.withLock { $0.updateValue(trouble.errcode ?? 0, forKey: app) }
            if failures > 1, previous == trouble.errcode ?? 0 { return audit(entry) }
        case .diedEarly(let app, let errcode):
            entry = HistoryEntry(.repair, .begun, .earlyDeath(isSingleNode: table.isSingleNode))
            (entry.app, entry.errcode) = (app, errcode)
        case .storedLate(let app):
            entry = HistoryEntry(.rotation, .failed, Trouble("stored-late"))
            entry.app = app
        }
        audit(entry)
        record(entry, storeTime: storeTime)
    }

    /// Adds an entry to the history, unless the store has never answered.
    func record(_ entry: HistoryEntry, storeTime: Instant?) {
        guard let storeTime else { return }
        var entry = entry
        (entry.node, entry.atMs) = (table.node.me.name.rawValue, storeTime.sinceOrigin.milliseconds)
        history.append(entry)
    }

    private func audit(_ entry: HistoryEntry) {
        var metadata = table.metadata(of: entry.app)
        metadata["audit"] = .stringConvertible(true)
        metadata["what"] = "\(entry.what.rawValue)"
        metadata["reason"] = entry.reason.map { "\($0.text())" }
        metadata["lease.epoch"] = entry.epoch.map { "\($0)" }
        metadata["wechat.errcode"] = entry.errcode.map { "\($0)" }
        metadata["token.fingerprint"] = entry.fingerprint.map { "\($0)" }
        logger.log(entry.summary, metadata: metadata)
    }
}

extension ReadTable {
    /// The fields that name an app in the log.
    func metadata(of id: AppID?) -> Logger.Metadata {
        guard let id else { return [:] }
        guard let app = app(id), app.name != app.id.rawValue else { return ["app.id": "\(id)"] }
        return ["app.id": "\(id)", "app.name": "\(app.name)"]
    }
}
