import Basics
import FoundationEssentials

/// Gives events that failed together different times for their retries.
///
/// An event that crashes its worker also fails the requests beside it, and those that arrive during the restart. With
/// equal backoffs they would all come back together, and fail together again. So the first failure in a row, which is
/// the likeliest culprit, waits for its whole backoff, and the following ones are spread over the first half
/// of theirs.
struct RetrySpreader {
    /// One for each request that can be in flight.
    private static let positionCount = 16
    /// A failure starts a new row if the last one is older than this.
    private static let maxGap = Duration.seconds(5)

    private var lastFailure = Date.distantPast
    /// Zero for the first failure in a row, while the following ones cycle through the other positions.
    private var position = 0

    /// Records a failed attempt, and returns the delay before the event's next one.
    mutating func delay(for event: StoredEvent, at now: Date) -> Duration {
        let isFirst = now.hasPassed(Self.maxGap, since: lastFailure)
        position = isFirst ? 0 : position % Self.positionCount + 1
        lastFailure = now

        let backoff = StoredEvent.backoff(since: event.receivedAt, now: now)
        guard position > 0 else { return backoff }
        let range = (backoff - StoredEvent.minBackoff) / 2
        return StoredEvent.minBackoff + range * position / Self.positionCount
    }
}
