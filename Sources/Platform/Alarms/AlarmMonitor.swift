package import KeeperConfiguration
package import KeeperCore
import Localization
package import Logging
import Threads

/// Checks a node's alarms every two seconds, logs new ones, and posts those that the `AlarmTracker` selects.
///
/// It polls because most alarms mean that something has not happened, and there is no event for that.
package struct AlarmMonitor: Sendable {
    /// A snapshot of a node's alarms.
    package struct Observation {
        let alarms: [Alarm]
        let unowned: [Alarm]

        /// Creates an observation.
        ///
        /// - Parameters:
        ///   - alarms: The alarms that this node has to send, most severe first.
        ///   - unowned: The alarms that another node has to send.
        package init(alarms: [Alarm], unowned: [Alarm]) {
            self.alarms = alarms
            self.unowned = unowned
        }
    }

    private let directory: CurrentDirectory
    /// Nil if no webhook is configured.
    private let sender: AlarmSender?
    private let logger: Logger

    /// Creates a monitor that raises an alarm on `board` if the webhook fails.
    package init(directory: CurrentDirectory, board: AlarmBoard, logger: Logger) {
        let configuration = directory.value.configuration
        self.directory = directory
        self.logger = logger
        sender = Webhook(configuration, directory: directory).map { webhook in
            AlarmSender(webhook: webhook, node: configuration.node.id, board: board, logger: logger)
        }
    }

    /// Runs until `observe` returns nil or the task is cancelled.
    package func run(now: () -> Instant, observe: () -> Observation?) async {
        var tracker = AlarmTracker()
        var loggedSubjects: Set<Alarm.Subject> = []

        while await Task.pause(for: AlarmTracker.checkPeriod), let observation = observe() {
            let loggable = observation.alarms.filter(\.isLogged)
            for alarm in loggable where !loggedSubjects.contains(alarm.subject) {
                logger.log(alarm.message, metadata: directory.logMetadata(for: alarm.credentialID))
            }
            loggedSubjects = Set(loggable.map(\.subject))

            await postDueAlarms(of: observation, tracker: &tracker, now: now)
        }
    }

    /// Posts a test message, or returns nil if no webhook is configured.
    ///
    /// A failure raises an alarm, and a success clears it.
    package func sendTest() async -> Webhook.Delivery? {
        await sender?.send(.test)
    }

    private func postDueAlarms(of observation: Observation, tracker: inout AlarmTracker, now: () -> Instant) async {
        guard let sender else { return }
        let due = tracker.due(observation.alarms, unowned: observation.unowned, at: now())
        guard !due.isEmpty else { return }

        // Reports that do not fit remain due, and are sent in a later message.
        let batch = sender.webhook.formatter.batch(from: due)
        let delivery = await sender.send(batch)
        if delivery.isDelivered {
            tracker.recordSuccess(batch.reports, at: now())
        } else {
            tracker.recordFailure(batch.reports, at: now())
        }
    }
}
