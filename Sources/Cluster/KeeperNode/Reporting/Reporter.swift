import Basics
import KeeperConfiguration
import KeeperCore
import KeeperRegistry
import Localization
import Logging
import Synchronization

/// Reports the loop's events to the metrics, the log and the history.
///
/// Every notice that belongs in the history is also logged as an audit line, with `"audit": true`.
final class Reporter: Sendable {
    let measurements = Mutex(NodeMetrics())

    private let node: NodeName
    private let isSingleNode: Bool
    private let directory: CurrentDirectory
    private let history: HistoryWriter
    private let logger: Logger
    /// The last errcode for each failing credential, or zero if WeChat did not return one.
    private let lastErrcodes = Mutex<[CredentialID: Int]>([:])

    init(node: NodeName, isSingleNode: Bool, directory: CurrentDirectory, history: HistoryWriter, logger: Logger) {
        self.node = node
        self.isSingleNode = isSingleNode
        self.directory = directory
        self.history = history
        self.logger = logger
    }

    /// Counts and logs a notice, and adds it to the history if it belongs there.
    func report(_ notice: Notice, storeTime: Instant?) {
        measurements.withLock { $0.count(notice) }

        switch notice {
        case .follows(let leader, let epoch):
            logger.log(.follows(leader), metadata: ["lease.epoch": "\(epoch)"])
        case .storeFailed(let error):
            logger.log(alarm(about: error).message)
        case .storeRecovered:
            logger.log(.storeRecovered)
        case .storeReplaced:
            logger.log(.redisReplaced)
        case .clockJumped(let amount):
            logger.log(.clockJumped, metadata: ["seconds": "\(amount.wholeSeconds)"])
        case .foundDead(let id):
            logger.log(.foundDead, metadata: directory.logMetadata(for: id))
        case .restored(let id):
            logger.log(.restored(id), metadata: directory.logMetadata(for: id))

        case .tookLease(let epoch, let previousLeader, let previousEnd):
            logAndRecord(HistoryEntry(.tookLease(from: previousLeader, previousEnd), epoch: epoch), at: storeTime)
        case .resigned(let epoch, let reason):
            logAndRecord(HistoryEntry(.resigned(reason), epoch: epoch), at: storeTime)
        case .lostLease(let epoch):
            logAndRecord(HistoryEntry(.lostLease, epoch: epoch), at: storeTime)
        case .diedEarly(let id, let errcode):
            let entry = HistoryEntry(.diedEarly(isSingleNode: isSingleNode), app: id, errcode: errcode)
            logAndRecord(entry, at: storeTime)
        case .storedLate(let id):
            logAndRecord(HistoryEntry(.storedLate, app: id), at: storeTime)
        case .fetched(let id, let credential, let duration):
            reportFetch(of: credential, for: id, took: duration, at: storeTime)
        case .fetchFailed(let fetch):
            reportFailure(of: fetch, at: storeTime)
        }
    }

    /// Adds an entry to the history, unless the store has never replied and its time is therefore unknown.
    private func record(_ entry: HistoryEntry, at storeTime: Instant?) {
        guard let storeTime else { return }

        var entry = entry
        entry.node = node.rawValue
        entry.atMs = storeTime.sinceOrigin.milliseconds
        history.append(entry)
    }

    private func reportFetch(of credential: Credential, for id: CredentialID, took: Duration, at storeTime: Instant?) {
        lastErrcodes.withLock { $0[id] = nil }
        let entry = HistoryEntry(
            .fetched(id, credential.cause, lifetime: credential.lifetime),
            app: id,
            fingerprint: credential.fingerprint,
            tookMs: took.milliseconds
        )
        logAndRecord(entry, at: storeTime)
    }

    private func reportFailure(of fetch: Notice.FailedFetch, at storeTime: Instant?) {
        let id = fetch.credentialID
        let event = HistoryEvent.fetchFailed(id, fetch.cause, fetch.failure, retryAfter: fetch.retryAfter)
        let entry = HistoryEntry(event, app: id, errcode: fetch.failure.errcode)
        logAuditLine(entry)

        // The history is short, so skip a failure that only repeats the previous one.
        let errcode = fetch.failure.errcode ?? 0
        let previousErrcode = lastErrcodes.withLock { $0.updateValue(errcode, forKey: id) }
        let isRepetition = fetch.failureCount > 1 && errcode == previousErrcode
        if !isRepetition {
            record(entry, at: storeTime)
        }
    }

    /// Writes the audit line for an entry, and adds it to the history.
    func logAndRecord(_ entry: HistoryEntry, at storeTime: Instant?) {
        logAuditLine(entry)
        record(entry, at: storeTime)
    }

    /// Writes only the audit line.
    func logAuditLine(_ entry: HistoryEntry) {
        var metadata = directory.logMetadata(for: entry.app)
        metadata["audit"] = .stringConvertible(true)
        metadata["type"] = "\(entry.kind.rawValue)"
        metadata["client"] = entry.client.map { "\($0)" }
        metadata["address"] = entry.address.map { "\($0)" }
        metadata["settings"] = entry.settings.map { "\($0.text(in: .english))" }
        metadata["reason"] = entry.reason.map { "\($0.text(in: .english))" }
        metadata["lease.epoch"] = entry.epoch.map { "\($0)" }
        metadata["wechat.errcode"] = entry.errcode.map { "\($0)" }
        metadata["token.fingerprint"] = entry.fingerprint.map { "\($0)" }
        logger.log(entry.event.logMessage, metadata: metadata)
    }

    private func alarm(about error: StoreError) -> ClusterAlarm {
        if case .rejected(let rejection) = error {
            return isSingleNode ? .stateFile(rejection) : .storeRejecting(rejection)
        }
        return isSingleNode ? .stateFile(nil) : .storeUnreachable(cause: error)
    }
}
