import Basics

/// Detects the first use of a key from an origin, so that the thousands of repeats can skip resolving the address.
struct RecentKeyUses {
    /// The key, plus everything that determines the caller's address.
    private struct Origin: Hashable {
        let digest: [UInt8]
        let peer: IPAddress
        let forwardedFor: String?

        /// Hashes only the first bytes of the digest, which is cheaper and just as random.
        func hash(into hasher: inout Hasher) {
            hasher.combine(digest.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
            hasher.combine(peer)
            hasher.combine(forwardedFor)
        }
    }

    /// After this long an origin counts as new again, which refreshes the time of its use.
    private static let resetInterval = Duration.seconds(10)
    private static let maxOrigins = 5000
    private static let maxHeaderBytes = 100

    private var origins: Set<Origin> = []
    private var clearedAt = ContinuousClock.now

    /// Records a visit and returns whether it is new, which is always true for one that cannot be cached.
    mutating func insert(key digest: [UInt8], peer: IPAddress, forwardedFor: String?) -> Bool {
        if let forwardedFor, forwardedFor.utf8.count > Self.maxHeaderBytes || !forwardedFor.isASCII { return true }
        let origin = Origin(digest: digest, peer: peer, forwardedFor: forwardedFor)
        guard origins.count < Self.maxOrigins else { return !origins.contains(origin) }
        return origins.insert(origin).inserted
    }

    mutating func resetIfDue(at now: ContinuousClock.Instant) {
        guard now - clearedAt >= Self.resetInterval else { return }
        origins = []
        clearedAt = now
    }
}
