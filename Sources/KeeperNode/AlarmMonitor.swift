internal import KeeperCore
internal import KeeperHTTP
internal import Logging

/// Checks the node's alarms every two seconds, logs new ones, and posts what the `AlarmBook` selects.
///
/// It polls because most alarms mean that something has not happened, and there is no event for that.
struct AlarmMonitor {
    private static let period = Duration.seconds(2)
    private static let timeout = Duration.seconds(5)

    let table: ReadTable
    let clock: NodeClock
    let webhook: (any AlarmSink)?
    let logger: Logger

    func run() async {
        var book = AlarmBook()
        var logged: Set<String> = []
        var lastFailure: AlarmFailure?
        while (try? await Task.sleep(for: Self.period)) != nil {
            let (alarms, unowned, now) = current()
            // A node that is leaving shows no alarms, which must not count as an all-clear.
            guard !table.isDraining else { return }
            for alarm in alarms where !logged.isSuperset(of: alarm.logKeys) {
                logger.warning("\(alarm.sentence)", metadata: ["alarm": "\(alarm.kind.rawValue)"])
            }
            logged = Set(alarms.flatMap(\.logKeys))

            guard let webhook, let report = book.report(on: alarms, unowned: unowned, at: now) else { continue }
            do {
                try await webhook.post(report, before: .now + Self.timeout)
                book.sent(report, at: clock.now)
                if lastFailure.take() != nil { logger.notice("the alarm webhook works again") }
            } catch {
                book.failed(report, at: clock.now)
                if error != lastFailure, !Task.isCancelled { logger.warning("cannot send alarms: \(error.reason)") }
                lastFailure = error
            }
        }
    }

    /// A function of its own, so that the snapshot is released before the webhook is called.
    private func current() -> ([Alarm], unowned: [Alarm], Instant) {
        let (snapshot, now) = (table.snapshot, clock.now)
        return (snapshot.alarms(at: now), snapshot.node.isLeader(at: now) ? [] : snapshot.clusterAlarms(at: now), now)
    }
}

extension Alarm {
    /// The alarm is logged when one of these is new; empty for alarms whose cause a `Notice` has already logged.
    fileprivate var logKeys: [String] {
        switch reason {
        case .appsDiffer, .nameContested, .foreignWriting: [kind.rawValue]
        case .nodeMissing(let nodes): nodes.map { "missing \($0.member.name)" }
        default: []
        }
    }
}
