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
    private let history: HistoryWriter
    private let logger: Logger
    /// The last errcode of each failing app; zero if WeChat gave none.
    private let errcodes = Mutex<[CredentialID: Int]>([:])

    init(table: ReadTable, history: HistoryWriter, logger: Logger) {
        (self.table, self.history, self.logger) = (table, history, logger)
    }

    func report(_ notice: Notice, storeTime: Instant?) {
        measurements.withLock { $0.count(notice) }
        var entry: HistoryEntry
        switch notice {
        case .follows(let leader, let epoch):
            return logger.log(.follows(leader), metadata: ["lease.epoch": "\(epoch)"])
        case .storeFailed(.rejected(let refusal)): return logger.log(refusal.message)
        case .storeFailed where table.isSingleNode: return logger.log(.diskSlow)
        case .storeFailed(let error):
            return logger.log(.redisUnreachable(cause: error.message))
        case .storeRecovered: return logger.log(.storeRecovered)
        case .storeReplaced: return logger.log(.redisReplaced)
        case .foundDead(let app): return logger.log(.foundDead, metadata: table.metadata(of: app))
        case .restored(let app):
            return logger.log(.restored(app), metadata: table.metadata(of: app))

        case .tookLease(let epoch, let previous, let end):
            entry = HistoryEntry(.tookLease(from: previous, end))
            entry.epoch = epoch
        case .resigned(let epoch, let why):
            entry = HistoryEntry(.resigned(why))
            entry.epoch = epoch
        case .lostLease(let epoch):
            entry = HistoryEntry(.lostLease)
            entry.epoch = epoch
        case .fetched(let app, let credential, let took):
            entry = HistoryEntry(.fetched(app, credential.cause, life: credential.life))
            (entry.app, entry.fingerprint, entry.tookMs) = (app, credential.fingerprint, took.milliseconds)
            errcodes.withLock { $0[app] = nil }
        case .fetchFailed(let fetch):
            let app = fetch.credentialID
            let failure = fetch.failure
            entry = HistoryEntry(.fetchFailed(app, fetch.cause, failure, retryAfter: fetch.retryAfter))
            (entry.app, entry.errcode) = (app, failure.errcode)
            // The history is short, so it leaves out a failure that only repeats the previous one.
            let previous = errcodes.withLock { $0.updateValue(failure.errcode ?? 0, forKey: app) }
            if fetch.failureCount > 1, previous == failure.errcode ?? 0 { return audit(entry) }
        case .diedEarly(let app, let errcode):
            entry = HistoryEntry(.diedEarly(isSingleNode: table.isSingleNode))
            (entry.app, entry.errcode) = (app, errcode)
        case .storedLate(let app):
            entry = HistoryEntry(.storedLate)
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
        metadata["what"] = "\(entry.kind.rawValue)"
        metadata["reason"] = entry.event.reason.map { "\($0.text(in: .english))" }
        metadata["lease.epoch"] = entry.epoch.map { "\($0)" }
        metadata["wechat.errcode"] = entry.errcode.map { "\($0)" }
        metadata["token.fingerprint"] = entry.fingerprint.map { "\($0)" }
        logger.log(entry.event.message, metadata: metadata)
    }
}

extension ReadTable {
    /// The fields that name an app in the log.
    func metadata(of id: CredentialID?) -> Logger.Metadata {
        guard let id else { return [:] }
        guard let app = app(id.app), app.name != app.id.rawValue else { return ["app.id": "\(id)"] }
        return ["app.id": "\(id)", "app.name": "\(app.name)"]
    }
}
