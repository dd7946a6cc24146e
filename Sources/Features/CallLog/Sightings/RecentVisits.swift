import Basics

/// Tells the first use of a key from a place from the thousands that follow, without working out the address.
struct RecentVisits {
    /// All that the caller's address depends on, with the key.
    private struct Visit: Hashable {
        let digest: [UInt8]
        let peer: IPAddress
        let forwardedFor: String?

        /// A few bytes of a digest are as random as all of them, and cheaper.
        func hash(into hasher: inout Hasher) {
            hasher.combine(digest.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
            hasher.combine(peer)
            hasher.combine(forwardedFor)
        }
    }

    /// After this long a visit counts as new again, which brings the time of its sighting up to date.
    private static let memory = Duration.seconds(10)
    private static let maxVisits = 5000
    private static let maxHeaderBytes = 100

    private var visits: Set<Visit> = []
    private var clearedAt = ContinuousClock.now

    /// Returns false if the same visit was noted lately; one that cannot be remembered is always new.
    mutating func note(key digest: [UInt8], peer: IPAddress, forwardedFor: String?) -> Bool {
        if let forwardedFor, forwardedFor.utf8.count > Self.maxHeaderBytes || !forwardedFor.isASCII { return true }
        let visit = Visit(digest: digest, peer: peer, forwardedFor: forwardedFor)
        guard visits.count < Self.maxVisits else { return !visits.contains(visit) }
        return visits.insert(visit).inserted
    }

    mutating func forgetIfDue(at now: ContinuousClock.Instant) {
        guard now - clearedAt >= Self.memory else { return }
        visits = []
        clearedAt = now
    }
}
