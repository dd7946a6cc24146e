import Basics
import KeeperCore
import KeeperMessages
import Logging

/// Checks the node's alarms every two seconds, logs new ones, and posts what the `AlarmBook` selects.
///
/// It polls because most alarms mean that something has not happened, and there is no event for that.
struct AlarmMonitor {
    private static let period = Duration.seconds(2)
    /// For the other kinds, the `Reporter` has already logged the cause.
    private static let loggedKinds: Set<Alarm.Kind> = [
        .appsDiffer, .clientsDiffer, .nameContested, .foreignWriting, .nodeMissing, .addressRefused,
    ]

    let table: ReadTable
    let clock: NodeClock
    let webhook: Webhook?
    let logger: Logger

    func run() async {
        var book = AlarmBook()
        var logged: Set<Subject> = []
        var lastFailure: Message?
        while (try? await Task.sleep(for: Self.period)) != nil {
            let (alarms, unowned, now) = current()
            // A node that is leaving shows no alarms, which must not count as an all-clear.
            guard !table.isDraining else { return }
            let loggable = alarms.filter { Self.loggedKinds.contains($0.kind) }
            for alarm in loggable where !logged.contains(Subject(alarm)) {
                logger.log(alarm.message, metadata: table.metadata(of: alarm.credentialID))
            }
            logged = Set(loggable.map(Subject.init))

            guard let webhook else { continue }
            let due = book.due(alarms, unowned: unowned, at: now)
            guard !due.isEmpty else { continue }
            let groups = webhook.fitting(due)
            do {
                try await webhook.post(groups, more: due.dropFirst(groups.count).flatMap(\.alarms).count)
                book.sent(groups, at: clock.now)
                lastFailure = nil
            } catch {
                book.failed(groups, at: clock.now)
                if error != lastFailure, !Task.isCancelled { logger.log(error) }
                lastFailure = error
            }
        }
    }

    /// A function of its own, so that the snapshot is released before the webhook is called.
    private func current() -> ([Alarm], unowned: [Alarm], Instant) {
        let (snapshot, now) = (table.snapshot, clock.now)
        let unowned = snapshot.node.reportsOnApps(at: now) ? [] : snapshot.clusterAlarms(at: now)
        return (snapshot.alarms(at: now), unowned, now)
    }
}
