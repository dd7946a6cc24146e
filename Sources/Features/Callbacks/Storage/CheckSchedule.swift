import KeeperConfiguration

/// Decides which offered rows to look up in Redis in each round, which lasts about a second.
///
/// Most events are delivered within seconds, so rows are checked less often as they age. The schedule depends only on
/// when a row was offered, so a check that finds it still queued writes nothing to the disk.
struct CheckSchedule {
    struct Round: Equatable {
        /// Check the rows that were offered at most this long ago, or all rows if nil.
        let maxAge: Duration?
        /// Also check all rows of these subscribers.
        let subscribers: Set<Subscriber.ID>
    }

    /// Safely below the documented maximum of 30 seconds between two checks.
    private static let roundsPerCycle = 24

    private var round = 0
    private var requested: Set<Subscriber.ID> = []

    /// Adds all rows of these subscribers to the next round.
    mutating func request(_ subscribers: some Sequence<Subscriber.ID>) {
        requested.formUnion(subscribers)
    }

    /// Returns the next round, starting with one that checks all rows.
    mutating func next() -> Round {
        defer {
            round = (round + 1) % Self.roundsPerCycle
            requested = []
        }
        if round == 0 { return Round(maxAge: nil, subscribers: []) }
        return Round(maxAge: .seconds(round.isMultiple(of: 4) ? 30 : 5), subscribers: requested)
    }
}
