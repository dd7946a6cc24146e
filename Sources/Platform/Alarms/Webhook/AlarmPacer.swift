import KeeperCore

/// Rate-limits messages to the webhook.
///
/// The pause doubles with each consecutive message about the same kind of alarm. This way, an outage that hits
/// 10,000 apps one by one neither floods the chat nor hides an alarm of another kind.
struct AlarmPacer {
    /// Each topic has its own backoff.
    private enum Topic: Hashable {
        case raised(kind: String)
        case remindersAndAllClears

        init(_ report: AlarmReport) {
            self = report.state == .raised ? .raised(kind: report.kind) : .remindersAndAllClears
        }
    }

    private struct BackOff {
        let pause: Duration
        let until: Instant

        /// If the topic stays quiet until this time, its pause resets to the minimum.
        var resetsAt: Instant { until + pause + AlarmTracker.debounceInterval }
    }

    /// Chat bots accept at most twenty messages a minute.
    private static let minPause = Duration.seconds(10)
    private static let maxPause = Duration.seconds(600)
    private static let retryPause = Duration.seconds(30)

    private var backOffs: [Topic: BackOff] = [:]
    private var nextMessageAt = Instant.origin

    /// Whether any message may be sent.
    func allowsMessage(at now: Instant) -> Bool { now >= nextMessageAt }

    /// Whether a message may include this report.
    func allows(_ report: AlarmReport, at now: Instant) -> Bool {
        guard let backOff = backOffs[Topic(report)] else { return true }
        return now >= backOff.until
    }

    mutating func recordSuccess(_ reports: [AlarmReport], at now: Instant) {
        for topic in Set(reports.map(Topic.init)) {
            let pause = nextPause(for: topic, at: now)
            backOffs[topic] = BackOff(pause: pause, until: now + pause)
        }
        nextMessageAt = now + Self.minPause
    }

    mutating func recordFailure(at now: Instant) {
        nextMessageAt = now + Self.retryPause
    }

    private func nextPause(for topic: Topic, at now: Instant) -> Duration {
        guard let previous = backOffs[topic], now < previous.resetsAt else { return Self.minPause }
        return min(previous.pause * 2, Self.maxPause)
    }
}
