import Alarms
import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Localization
import Logging
import Synchronization
import Threads

/// Shares this node's alarms, logs new ones, and posts what the `Notifier` selects.
///
/// It polls because most alarms mean that something has not happened, and there is no event for that.
final class AlarmMonitor: Sendable {
    /// The contents of the file.
    ///
    /// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
    struct SavedLog: Codable {
        let log: NotificationLog
        /// Unix seconds, from which the reminders go on after a restart.
        let savedAt: Int
    }

    private let alarms: NodeAlarms
    private let logs: StatusSection<NotificationLog>
    private let bids: StatusSection<Notifier.Bid>
    private let file: EncryptedFile
    private let table: ReadTable
    private let directory: CurrentDirectory
    private let clock: NodeClock
    private let logger: Logger
    private let notifier: Mutex<Notifier>

    init(
        alarms: NodeAlarms,
        sections: StatusSections,
        file: EncryptedFile,
        table: ReadTable,
        directory: CurrentDirectory,
        clock: NodeClock,
        logger: Logger
    ) {
        self.alarms = alarms
        logs = StatusSection("notifications", in: sections)
        bids = StatusSection("turn", in: sections)
        self.file = file
        self.table = table
        self.directory = directory
        self.clock = clock
        self.logger = logger

        let saved = try? JSON.decode(SavedLog.self, from: file.read())
        let log = saved?.log ?? NotificationLog()
        let age = min(Duration.seconds(Date.now.unixSeconds - (saved?.savedAt ?? 0)).atLeastZero, Schedule.day)
        notifier = Mutex(Notifier(node: table.node.me.name, log: log, age: age))
        alarms.restoreAddressRejections(from: log.raisedAlarms)
    }

    /// Runs until the task is cancelled.
    func run() async {
        var settings = directory.value.configuration.alarms
        var logged: Set<Alarm.Subject> = []
        var saved = notifier.withLock { $0.log }
        await file.reencrypt()

        while await Task.pause(for: Notifier.checkPeriod) {
            if directory.value.configuration.alarms != settings {
                settings = directory.value.configuration.alarms
                update { $0.forgetFailure() }
            }
            let list = await alarms.exchange()
            logged = log(list, except: logged)
            await notify(about: list)

            let log = notifier.withLock { $0.log }
            if log != saved, await file.write(JSON.encode(SavedLog(log: log, savedAt: Date.now.unixSeconds))) {
                saved = log
            }
        }
    }

    /// Posts a test message, or returns nil if no webhook is configured.
    ///
    /// A failure raises an alarm, and a success clears it.
    func sendTest() async -> Webhook.Delivery? {
        guard let delivery = await webhook?.postTest() else { return nil }
        record(delivery, of: [])
        return delivery
    }

    private var webhook: Webhook? { Webhook(directory.value.configuration, directory: directory) }

    private func log(_ list: AlarmList, except logged: Set<Alarm.Subject>) -> Set<Alarm.Subject> {
        let loggable = list.local.filter { $0.isLogged && !$0.isConsoleOnly }
        for alarm in loggable where !logged.contains(alarm.subject) {
            logger.log(alarm.message, metadata: directory.logMetadata(for: alarm.credentialID))
        }
        return Set(loggable.map(\.subject))
    }

    private func notify(about list: AlarmList) async {
        var peers = await bids.refreshPeers().mapValues(\.value)
        let peerLogs = await logs.refreshPeers()
        // Wait for a log that we have yet to fetch, because it may have a delivery.
        for name in peers.keys where peerLogs[name]?.isCurrent != true {
            peers[name]?.isClaiming = true
        }

        let node = table.node
        let webhook = node.isDraining ? nil : webhook
        let due = update { notifier in
            for reading in peerLogs.values {
                notifier.merge(reading.value, at: clock.now)
            }
            let isAlone = node.view.peers.isEmpty && peers.isEmpty
            return notifier.check(list, peers: peers, canSend: webhook != nil, isAlone: isAlone, at: clock.now)
        }
        guard let webhook, !due.isEmpty else { return }

        // Reports that do not fit remain due, and are sent in a later message.
        let (delivery, posted) = await webhook.post(due)
        record(delivery, of: posted)
    }

    private func record(_ delivery: Webhook.Delivery, of reports: [AlarmReport]) {
        guard delivery.isDelivered || !Task.isCancelled else { return }
        update { notifier in
            let previous = notifier.alarm
            notifier.record(delivery, of: reports, at: clock.now)
            if !delivery.isDelivered, notifier.alarm != previous {
                logger.log(.webhookFailed(error: delivery.response))
            }
        }
    }

    /// Changes the notifier, and shows the result to the other nodes and on the board.
    @discardableResult
    private func update<Value: Sendable>(_ change: (inout Notifier) -> Value) -> Value {
        notifier.withLock { notifier in
            let result = change(&notifier)
            // In this order, so that no node sees the end of a claim without its result.
            logs.publish(notifier.log)
            bids.publish(notifier.bid)
            alarms.board.set([notifier.alarm].compactMap(\.self), from: "webhook")
            return result
        }
    }
}
