import Basics

/// Caches where each key was recently used, so that repeat requests can skip resolving the caller's address.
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

    /// How often the cache is cleared, so that last-used times stay up to date.
    private static let resetInterval = Duration.seconds(10)
    private static let maxOrigins = 5000
    private static let maxHeaderBytes = 100

    private var origins: Set<Origin> = []
    private var clearedAt = ContinuousClock.now

    /// Adds an origin to the cache and returns whether it is new.
    ///
    /// An origin that cannot be cached is always reported as new.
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
