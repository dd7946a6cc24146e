/// What a node has added to Redis in the last seconds, so that it can add it again after a failover.
///
/// A replica's confirmation is not enough when the old master lives on, as in `SENTINEL FAILOVER`: for a second or two
/// after one replica was promoted, the other still confirms writes that are about to be thrown away. What has survived
/// is recognized by its mark.
struct RecentArrivals {
    private struct Entry {
        let arrival: Arrival
        let addedAt: ContinuousClock.Instant

        var byteCount: Int { arrival.event.sealedMessage.utf8.count + InboxFormat.eventOverhead }
    }

    private static let span = Duration.seconds(10)
    private static let maxBytes = 4 << 20
    private static let maxTakenAtOnce = 100

    private var connectionID: UInt64?
    /// What has gone through that connection, oldest first.
    private var confirmed: ArraySlice<Entry> = []
    private var confirmedBytes = 0
    /// What has gone through an earlier one; nothing new is added while there is any, which bounds it.
    private var doubtful: [Arrival] = []

    /// Removes and returns the oldest of those that have to be added again through this connection, without their claims.
    ///
    /// Pass them to `confirm` or to `putBack` afterwards.
    mutating func takeDoubtful(for id: UInt64) -> [Arrival] {
        if id != connectionID {
            connectionID = id
            doubtful += confirmed.map(\.arrival)
            confirmed = []
            confirmedBytes = 0
        }

        var taken = Array(doubtful.prefix(Self.maxTakenAtOnce))
        doubtful.removeFirst(taken.count)
        for index in taken.indices {
            taken[index].replier = nil
        }
        return taken
    }

    mutating func putBack(_ arrivals: [Arrival]) {
        doubtful.insert(contentsOf: arrivals, at: 0)
    }

    /// Notes what Redis has taken, and forgets what it has had for long enough.
    mutating func confirm(_ arrivals: [Arrival], addedThrough id: UInt64, at now: ContinuousClock.Instant) {
        // The old master may answer after the new one.
        guard id == connectionID else { return putBack(arrivals) }

        for arrival in arrivals {
            let entry = Entry(arrival: arrival, addedAt: now)
            confirmed.append(entry)
            confirmedBytes += entry.byteCount
        }
        while let oldest = confirmed.first, now - oldest.addedAt > Self.span || confirmedBytes > Self.maxBytes {
            confirmed.removeFirst()
            confirmedBytes -= oldest.byteCount
        }
    }
}
