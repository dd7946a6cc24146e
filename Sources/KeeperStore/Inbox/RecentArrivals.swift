/// What a node has added to Redis in the last seconds, so that it can add it again after a failover.
///
/// A replica's confirmation is not enough when the old master lives on, as in `SENTINEL FAILOVER`: for a second or two
/// after one replica was promoted, the other still confirms writes that are about to be thrown away. What has survived
/// is recognized by its mark.
struct RecentArrivals {
    private struct Entry {
        let arrival: Arrival
        let connectionID: UInt64?
        let addedAt: ContinuousClock.Instant

        var byteCount: Int { arrival.event.sealedMessage.utf8.count + InboxFormat.eventOverhead }
    }

    private static let span = Duration.seconds(10)
    private static let maxBytes = 4 << 20
    private static let maxTakenAtOnce = 100

    private var entries: ArraySlice<Entry> = []
    private var byteCount = 0

    /// Removes and returns the oldest of those that went through another connection, without their claims.
    mutating func takeSome(notAddedThrough id: UInt64) -> [Arrival] {
        var taken: [Arrival] = []
        while taken.count < Self.maxTakenAtOnce, let entry = entries.first, entry.connectionID != id {
            removeOldest()
            var arrival = entry.arrival
            arrival.replier = nil
            taken.append(arrival)
        }
        return taken
    }

    /// Pass nil for `id` to put back what could not be added again.
    mutating func append(_ arrivals: [Arrival], addedThrough id: UInt64?, at now: ContinuousClock.Instant) {
        let newEntries = arrivals.map { Entry(arrival: $0, connectionID: id, addedAt: now) }
        entries.insert(contentsOf: newEntries, at: id == nil ? entries.startIndex : entries.endIndex)
        byteCount += newEntries.map(\.byteCount).reduce(0, +)

        while let oldest = entries.first {
            let isSafe = id != nil && oldest.connectionID == id && now - oldest.addedAt > Self.span
            guard isSafe || byteCount > Self.maxBytes else { return }
            removeOldest()
        }
    }

    private mutating func removeOldest() {
        byteCount -= entries.removeFirst().byteCount
    }
}
