import KeeperConfiguration
import KeeperCore
import KeeperMessages
import Logging
import Threads

/// Checks the node's alarms every two seconds, logs new ones, and posts those that the `AlarmBook` selects.
///
/// It polls because most alarms mean that something has not happened, and there is no event for that.
struct AlarmMonitor {
    private struct Observation {
        let time: Instant
        let alarms: [Alarm]
        /// The alarms that another node has to raise.
        let unowned: [Alarm]
    }

    private static let period = Duration.seconds(2)

    private let table: ReadTable
    private let directory: CurrentDirectory
    private let clock: NodeClock
    private let sender: AlarmSender?
    private let logger: Logger

    private var book = AlarmBook()
    private var loggedSubjects: Set<AlarmSubject> = []

    init(table: ReadTable, directory: CurrentDirectory, clock: NodeClock, sender: AlarmSender?, logger: Logger) {
        self.table = table
        self.directory = directory
        self.clock = clock
        self.sender = sender
        self.logger = logger
    }

    /// Runs until the node leaves or the task is cancelled.
    mutating func run() async {
        while await Task.pause(for: Self.period) {
            let observation = observe()
            // A node that is leaving shows no alarms, which must not count as an all-clear. This check comes after the
            // observation, because the node may begin to leave at any moment.
            if table.isDraining { return }

            logNewAlarms(among: observation.alarms)
            if let sender {
                await postDueAlarms(of: observation, with: sender)
            }
        }
    }

    /// Holds the snapshot only for this call, and not while we wait for the webhook.
    private func observe() -> Observation {
        let snapshot = table.snapshot
        let now = clock.now
        let unowned = snapshot.node.reportsOnApps(at: now) ? [] : snapshot.clusterAlarms(at: now)
        return Observation(time: now, alarms: snapshot.alarms(at: now), unowned: unowned)
    }

    private mutating func logNewAlarms(among alarms: [Alarm]) {
        let loggable = alarms.filter(\.needsLogLine)
        for alarm in loggable where !loggedSubjects.contains(alarm.subject) {
            logger.log(alarm.message, metadata: directory.logMetadata(for: alarm.credentialID))
        }
        loggedSubjects = Set(loggable.map(\.subject))
    }

    private mutating func postDueAlarms(of observation: Observation, with sender: AlarmSender) async {
        let due = book.due(observation.alarms, unowned: observation.unowned, at: observation.time)
        guard !due.isEmpty else { return }

        // What does not fit stays due, and goes out with a later message.
        let batch = sender.webhook.formatter.batch(from: due)
        let delivery = await sender.send(batch)
        if delivery.isDelivered {
            book.noteSent(batch.reports, at: clock.now)
        } else {
            book.noteFailed(batch.reports, at: clock.now)
        }
    }
}
